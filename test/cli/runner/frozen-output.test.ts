// The freeze after an answer holds back late work, but nothing that the handler has printed.
import { expect, onTestFinished, test } from 'vitest';
import { startLocalAws } from '../../../testing/index.ts';
import { startRig } from './rig.ts';

test('more output than a pipe holds is shown without a further invocation', async () => {
  const aws = await startLocalAws();
  onTestFinished(() => aws.stop());
  const rig = await startRig(aws, { freezes: true });
  onTestFinished(() => rig.runner.stop());
  await rig.send('flood');
  await rig.next('answered');
  const lengths = () => rig.all('output').map(({ line }) => line.length);
  await expect.poll(lengths, { timeout: 30_000 }).toEqual([5_000_000, 5_000_000]);
}, 90_000);
