// The API sends integers as strings, since they may exceed 2^53. Ids and revisions stay strings.

const UNKNOWN = '–';
const known = (format) => (value) => (value == null ? UNKNOWN : format(value));
const short = (number) =>
  (number >= 100 ? Math.round(number) : Number(number.toPrecision(number < 1 ? 2 : 3)))
    .toLocaleString('en', { maximumFractionDigits: 3 });

export const count = known((value) => BigInt(value).toLocaleString('en'));

export const plural = (value, noun) => `${count(value)} ${noun}${Number(value) === 1 ? '' : 's'}`;

export const rate = known((value) => (value >= 10000 ? `${short(value / 1000)}k` : short(value)));

export const size = known((value) => {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${power ? short(value / 1000 ** power) : Math.round(value)} ${units[power]}`;
});

export const millis = known((value) =>
  value >= 1000 ? `${short(value / 1000)} s` : `${short(Number(value))} ms`);

export const seconds = known((value) => {
  const whole = Math.round(value);
  for (const [unit, name, part, partName] of [
    [86400, 'd', 3600, 'h'], [3600, 'h', 60, 'min'], [60, 'min', 1, 's'],
  ]) {
    const rest = Math.floor((whole % unit) / part);
    const tail = rest ? ` ${rest} ${partName}` : '';
    if (whole >= unit) return `${Math.floor(whole / unit)} ${name}${tail}`;
  }
  return `${whole} s`;
});

export const clock = (unixMillis) => new Date(Number(unixMillis)).toLocaleTimeString('en-GB');

/** The local date and time of a revision, in a form that a revert accepts. */
export const moment = (unixMillis) =>
  (unixMillis == null ? 'unknown' : new Date(Number(unixMillis)).toLocaleString('sv-SE'));

/** Turns an error message into a sentence. */
export const sentence = (text) =>
  text.replace(/^(?!etcd )[a-z](?=[a-z]* )/, (first) => first.toUpperCase()).replace(/\.?$/, '.');
