// Keys are arbitrary bytes. The page holds them as strings with one character for each byte.

const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]|\\/g;
const INVISIBLE = /[\p{C}\p{Z}\ufffd]/u;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export const hex = (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0');

/** The bytes of a `Bytes` object of the API. */
export const raw = ({ b64 }) => atob(b64.replaceAll('-', '+').replaceAll('_', '/'));

/** The form in which the API takes bytes. */
export const b64 = (bytes) =>
  btoa(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

export const utf8 = (text) =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/** Text for display, with \xNN for what is invisible or not UTF-8, as in Json.shown. */
export const shown = (bytes) =>
  bytes.replace(SEQUENCE, (sequence) => {
    const text = decoder.decode(Uint8Array.from(sequence, (byte) => byte.charCodeAt(0)));
    if (text === '\\') return '\\\\';
    return INVISIBLE.test(text) ? sequence.replace(/[^]/g, (byte) => `\\x${hex(byte)}`) : text;
  });

/** The inverse of shown(). */
export const typed = (text) =>
  utf8(text).replace(/\\(?:\\|x([0-9a-f]{2}))/gi, (_, code) =>
    code ? String.fromCharCode(parseInt(code, 16)) : '\\');

/** The prefixes of `bytes` that end with a separator after the first `from` bytes. */
export function ancestors(bytes, separator, from = 0) {
  const LEVELS_MAX = 32;
  const found = [];
  for (let at = bytes.indexOf(separator, from); at >= 0 && found.length < LEVELS_MAX; ) {
    found.push(bytes.slice(0, at + separator.length));
    at = bytes.indexOf(separator, at + separator.length);
  }
  return found;
}
