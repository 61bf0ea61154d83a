// The fragment holds the view and its parameters, as in #/keys?key=/app/config, so that every
// state has a link. Parameters are bytes.
import { offerToken } from '/api.js';
import { hex } from '/bytes.js';
import { store } from '/store.js';

const LINKED_BYTES_MAX = 4096;
const LONG_PARAMETERS_MAX = 256;

/** Browsers limit addresses, so a longer parameter gets a name that only this tab knows. */
const longParameters = new Map();

function encode(bytes) {
  if (bytes.length <= LINKED_BYTES_MAX) {
    return bytes.replace(/[^\w/.:~@-]/g, (byte) => `%${hex(byte)}`);
  }
  if (!longParameters.has(bytes)) longParameters.set(bytes, `!${crypto.randomUUID()}`);
  if (longParameters.size > LONG_PARAMETERS_MAX) {
    longParameters.delete(longParameters.keys().next().value);
  }
  return longParameters.get(bytes);
}

const decode = (text) => (text.startsWith('!')
  ? [...longParameters].find(([, name]) => name === text)?.[0]
  : text.replace(/%([0-9a-f]{2})/gi, (_, code) => String.fromCharCode(parseInt(code, 16))));

/** The view that a URL with a token returns to. */
let latest = '#/overview';

function read() {
  if (location.hash.startsWith('#token=')) {
    // The token leaves the address at once, so that a link never contains it.
    const given = location.hash.slice('#token='.length);
    history.replaceState(null, '', latest);
    offerToken(given);
  }
  latest = location.hash || latest;
  const [, view, query] = location.hash.match(/^#\/(\w+)\??(.*)/) ?? [, 'overview', ''];
  const pairs = Array.from(query.matchAll(/(\w+)=([^&]*)/g), (pair) => [pair[1], decode(pair[2])]);
  return { view, params: Object.fromEntries(pairs) };
}

export const route = store(read());
addEventListener('hashchange', () => route.set(read()));

export function href(view, params = {}) {
  const pairs = Object.entries(params).filter(([, value]) => value != null);
  const query = pairs.map(([name, value]) => `${name}=${encode(value)}`).join('&');
  return `#/${view}${query && '?'}${query}`;
}

/** The link to the current view with some parameters changed; null removes one. */
export const hrefWith = (params) => href(route.get().view, { ...route.get().params, ...params });

export function go(link) {
  location.hash = link;
}

/** A switch in the address, as [is on, set(is on)]. */
export const flag = (name) =>
  [Boolean(route.get().params[name]), (isOn) => go(hrefWith({ [name]: isOn ? '1' : null }))];
