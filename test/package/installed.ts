import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import ours from '../../package.json' with { type: 'json' };
import { root } from '../../scripts/docs/pages.ts';

const run = promisify(execFile);

/** What a program printed, on success; an error with all it said otherwise. */
export type Runner = (
  command: string,
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
) => Promise<string>;

/** A user's project, outside this repository. */
export interface Project extends AsyncDisposable {
  readonly folder: string;
  readonly run: Runner;
  /** Runs lines as a user types them, up to the first that fails. */
  readonly shell: (lines: string, env?: Readonly<Record<string, string>>) => Promise<string>;
}

/** Neighbours a user has; at the versions this repository was tried with. */
const neighbours = [
  '@aws-sdk/client-dynamodb',
  '@aws-sdk/client-sqs',
  '@aws-sdk/util-dynamodb',
  '@middy/core',
  'middy6',
  '@types/aws-lambda',
  '@types/node',
  'aws-cdk-lib',
  'constructs',
  'zod',
];

/** Packs the package, and installs it beside the usual neighbours and `more`. */
export async function installPacked(project: string, more: readonly string[] = []): Promise<Project> {
  const empty = await makeProject('stranger');
  await installIn(empty, project, await pack(empty.folder), [...neighbours, ...more]);
  return empty;
}

/** Copies the programs of `project` into an empty project, and installs the tarball there as npm does for anyone. */
export async function installIn(
  empty: Project,
  project: string,
  tarball: string,
  packages: readonly string[] = neighbours,
): Promise<void> {
  const { folder } = empty;
  await cp(join(root, project), folder, { recursive: true });
  const wanted = packages.map((name) => [name, testedVersion(name)] as const);
  const manifest = {
    name: 'stranger',
    private: true,
    type: 'module',
    dependencies: { ...Object.fromEntries(wanted), 'sqs-once': `file:${tarball}` },
  };
  await writeFile(join(folder, 'package.json'), JSON.stringify(manifest));
  await empty.run('npm', ['install', '--ignore-scripts']);
}

/** An empty folder. What is put beside it is removed with it. */
export async function makeProject(name: string): Promise<Project> {
  const parent = await mkdtemp(join(tmpdir(), 'sqs-once-package-'));
  const folder = join(parent, name);
  await mkdir(folder);
  const inFolder = runnerIn(folder);
  return {
    folder,
    run: inFolder,
    shell: (lines, env) => inFolder('sh', ['-ec', lines], env),
    [Symbol.asyncDispose]: () => rm(parent, { recursive: true, force: true }),
  };
}

/** Packs the existing build into a folder, and returns the file. `prepare` would build again while others read it. */
export async function pack(folder: string): Promise<string> {
  await runnerIn(root)('npm', ['pack', '--ignore-scripts', '--pack-destination', folder]);
  return join(folder, `${ours.name}-${ours.version}.tgz`);
}

/** Makes a new repository of this one's files, uncommitted changes included, and returns its folder. */
export async function copyRepository(folder: string): Promise<string> {
  const listed = await runnerIn(root)('git', ['ls-files', '-co', '--exclude-standard', '-z']);
  for (const file of listed.split('\0').filter((name) => name !== '' && existsSync(join(root, name)))) {
    await cp(join(root, file), join(folder, file));
  }
  const git = (...args: string[]) => runnerIn(folder)('git', args);
  await git('init');
  await git('add', '.');
  await git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '-m', 'Copy');
  return folder;
}

/** The version range of one of this repository's development dependencies. */
export function testedVersion(name: string): string {
  return ours.devDependencies[name as keyof typeof ours.devDependencies];
}

/** A tool of this repository, by its file, so that a stranger's project needs none. */
export function toolOf(file: string): string {
  return join(root, 'node_modules', file);
}

const npmSettings = {
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  // `npx` must not fetch a command that the install failed to bring.
  npm_config_yes: 'false',
};

/** PATH with this Node.js but without this repository's tools, which would hide that a project lacks one. */
const usersPath = [
  dirname(process.execPath),
  ...(process.env.PATH ?? '').split(delimiter).filter((folder) => !folder.endsWith('.bin')),
].join(delimiter);

function runnerIn(cwd: string): Runner {
  return async (command, args, env = {}) => {
    try {
      // npm's own variables would lead a child's npm back to this repository.
      const own = Object.entries(process.env).filter(([name]) => !/^npm_(?!config_)/.test(name));
      const { stdout } = await run(command, args, {
        cwd,
        env: { ...Object.fromEntries(own), ...npmSettings, PATH: usersPath, ...env },
        maxBuffer: 50_000_000,
      });
      return stdout;
    } catch (error) {
      const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string };
      throw new Error(`${command} ${args.join(' ')} failed:\n${stdout}\n${stderr}`, { cause: error });
    }
  };
}
