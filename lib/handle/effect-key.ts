import { hash } from 'node:crypto';
import { durationInWords } from '../core/duration.ts';
import { EffectKeyExpiredError, shown } from '../core/errors.ts';

/**
 * Names one effect of one message towards a provider: 43 characters of `[A-Za-z0-9_-]`, the same on every
 * attempt, after a redrive and in every process. A redrive with new effects counts the generation up.
 *
 * @throws TypeError when the name is no text, or blank.
 */
export function effectKey(rowKey: string, name: string, generation: number | undefined): string {
  if (typeof name !== 'string' || name.trim() === '') {
    throw new TypeError(`the effect's name is ${shown(name)}; give a non-empty string, such as "capture"`);
  }
  return derivedKey(['effect', rowKey, name, generation ?? 0]);
}

/**
 * A key of a list of facts. The list is written as JSON, which keeps `['a', 'bc']` and `['ab', 'c']` apart and
 * escapes lone surrogates, which UTF-8 could not tell from each other.
 */
export function derivedKey(facts: readonly (string | number)[]): string {
  return hash('sha256', JSON.stringify(facts), 'base64url');
}

/**
 * Refuses an effect whose key the provider may have forgotten: it would do the effect again.
 *
 * @param lifetimeSeconds how long the provider remembers keys
 * @throws TypeError when `lifetimeSeconds` is not a number above 0.
 * @throws EffectKeyExpiredError
 */
export function ensureEffectKeyAlive(
  name: string,
  lifetimeSeconds: number,
  ageMillis: number,
  scope: string,
): void {
  if (typeof lifetimeSeconds !== 'number' || !(lifetimeSeconds > 0)) {
    throw new TypeError(
      `lifetimeSeconds is ${shown(lifetimeSeconds)}; give the number of seconds the provider remembers keys, more than 0`,
    );
  }
  if (ageMillis < lifetimeSeconds * 1_000) return;
  const age = durationInWords(Math.floor(ageMillis / 1_000));
  throw new EffectKeyExpiredError(
    `the effect ${JSON.stringify(name)} was first tried ${age} ago and its provider remembers keys for ${durationInWords(lifetimeSeconds)}: tried again, it may happen twice. Look up at the provider whether it happened; if so, give its step's result with --step-done or drop the message; if not, redrive it with new effects`,
    { scope },
  );
}
