// Calls to the console's program, and hooks that turn them into state.
import { useEffect, useState } from '/lib/preact.js';
import { store } from '/store.js';

const QUERY_CHARACTERS_MAX = 4096;
export const POLL_MILLIS = 2000;

export const token = store(localStorage.getItem('token'));

/** The answer of /api/session, or {error}; null before the first one. */
export const session = store(null);

/** Another token is that of another console, for which no view or question of this page holds. */
function readToken() {
  const stored = localStorage.getItem('token');
  if (stored === token.get()) return;
  if (token.get() && session.get()) location.reload();
  else token.set(stored);
}

addEventListener('storage', readToken);

const isAccepted = async (given) => {
  const response = await fetch('/api/session', { headers: { Authorization: `Bearer ${given}` } });
  return (await response.json()).error?.code !== 'token';
};

/** Any link can offer a token, so it replaces the stored one only if the console accepts it. */
export async function offerToken(given) {
  if (token.get() && !(await isAccepted(given).catch(() => false))) return;
  localStorage.setItem('token', given);
  readToken();
}

/** Grows with each write and each click on Reload, which makes the views read again. */
export const generation = store(0);
export const reload = () => generation.set(generation.get() + 1);

/** Grows, at most once for each POLL_MILLIS, while a watch sees changes under a `prefix`. */
export const changes = store({ count: 0 });

/** Null unless a read has met a cluster without a leader. Then `from` names who has answered. */
export const leaderless = store(null);

export const visible = store(!document.hidden);
document.addEventListener('visibilitychange', () => visible.set(!document.hidden));

const problem = (code, message) => Object.assign(new Error(message), { code });
const gone = () => problem('gone', 'check that quorate console is still running');

/** Leaves out parameters that are null or false. Long ones do not fit into a URL. */
async function send(path, params, { signal, writes }) {
  if (!/^[\w-]+$/.test(token.get() ?? '')) throw problem('token', 'the page has no token');
  const fields = Object.entries(params)
    .filter(([, value]) => value != null && value !== false)
    .map(([name, value]) => [name, value === true ? '1' : String(value)]);
  const query = writes ? '' : new URLSearchParams(fields).toString();
  const headers = { Authorization: `Bearer ${token.get()}` };
  const response = writes || query.length > QUERY_CHARACTERS_MAX
    ? fetch(`/api/${path}`, {
      method: 'POST',
      headers: { ...headers, 'Content-Type': 'application/json' },
      body: JSON.stringify(Object.fromEntries(fields)),
      signal,
    })
    : fetch(`/api/${path}?${query}`, { headers, signal });
  return response.catch(() => Promise.reject(gone()));
}

async function answer(response) {
  const body = await response.json().catch(() => Promise.reject(gone()));
  if (body.staleFrom) leaderless.set({ from: body.staleFrom });
  if (!body.error) return body;
  if (body.error.code === 'no_leader') leaderless.set(leaderless.get() ?? {});
  const error = Object.assign(problem(body.error.code, body.error.message), { body });
  if (error.code === 'token') session.set({ error });
  throw error;
}

export async function get(path, params = {}, signal) {
  try {
    return await answer(await send(path, params, { signal }));
  } catch (error) {
    if (error.code === 'login' && path !== 'session') readSession();
    throw error;
  }
}

export const post = (path, body = {}) => send(path, body, { writes: true }).then(answer);

/** A failure keeps a session that was good, and with it the view and any unsaved text. */
export const readSession = () => get('session').then(session.set, (error) => {
  if (!session.get()?.endpoints) session.set({ error });
});

/** Calls `onEvent(name, data)` for each server-sent event. It always ends with an error. */
export async function stream(path, params, signal, onEvent) {
  const response = await send(path, params, { signal });
  if (!response.headers.get('Content-Type')?.includes('event-stream')) await answer(response);
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ''; ; ) {
    const { value, done } = await reader.read().catch(() => ({ done: true }));
    if (done) throw problem('ended', 'changes from now on are not shown');
    const messages = (rest + value).split('\n\n');
    rest = messages.pop();
    for (const message of messages) {
      const [, name, json] = message.match(/event: (\w+)\ndata: ([^\n]*)/) ?? [];
      const data = name && JSON.parse(json);
      if (name === 'error') throw problem(data.code, data.message);
      if (name) onEvent(name, data);
    }
  }
}

/**
 * Reads a path, and again after a reload, when `version` changes or, with `poll`, periodically.
 * Returns {data} or {error}, or neither while loading, but never the answer to other parameters.
 */
export function useGet(path, params = {}, { poll = false, version } = {}) {
  const request = JSON.stringify([path, params]);
  const [state, setState] = useState({});
  const polls = visible.use() && poll;
  useEffect(() => {
    const abort = new AbortController();
    let timer;
    async function read() {
      const result = await get(path, params, abort.signal).then(
        (data) => ({ data }), (error) => ({ error }));
      if (abort.signal.aborted) return;
      setState({ request, ...result });
      if (polls && result.error?.code !== 'unsupported') timer = setTimeout(read, POLL_MILLIS);
    }
    read();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [request, polls, version, generation.use()]);
  return state.request === request ? state : {};
}
