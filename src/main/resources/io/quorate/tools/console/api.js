// Calls to the console's program, and hooks that turn them into state.
import { useEffect, useRef, useState } from '/lib/preact.js';
import { store } from '/store.js';

const QUERY_CHARACTERS_MAX = 4096;
export const POLL_MILLIS = 2000;

/** A browser has six connections to the console for all its windows, and reads need some. */
const STREAMS_MAX = 4;

export const token = store(localStorage.getItem('token'));

/** The answer of /api/session, with an `error` once it is unusable; null before the first one. */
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

/** A new object after each poll of the cluster, with its `revision` if that is known. */
export const pulse = store({});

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
  if (error.code === 'token') session.set({ ...session.get(), error });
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

/** Runs `use` while it holds one of the connections that all windows may take for streams. */
async function withConnection(use) {
  for (let i = 0; i < STREAMS_MAX; i++) {
    await navigator.locks.request(`stream ${i}`, { ifAvailable: true }, (lock) => lock && use());
  }
  throw problem('ended', `${STREAMS_MAX} other windows are watching; pause or close one`);
}

/** Calls `onEvent(name, data)` for each server-sent event. It always ends with an error. */
export const stream = (...call) => withConnection(() => readEvents(...call));

async function readEvents(path, params, signal, onEvent) {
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

/** A repeated read waits so many times as long as it took. */
const PAUSE_FACTOR = 10;

/** Whether the same request may succeed later, without anything that the user does. */
export const isPassing = (error) =>
  ['busy', 'ended', 'gone', 'no_leader', 'unavailable'].includes(error?.code);

/** Call it when a read begins. The result of the returned function is for freshness(). */
export function beginRead() {
  const began = performance.now();
  const known = pulse.get().revision;
  return (revision = known, error) => ({
    revision, error, due: performance.now() + PAUSE_FACTOR * (performance.now() - began),
  });
}

/**
 * Whether an answer is 'current', 'outdated', or 'due' to be read again. That depends on the mode:
 * - follow: it is read again when the revision of the store has grown.
 * - poll: it changes without a revision, so it is read again all the time.
 * - scan: it is too costly to be read again unasked.
 * - fixed: it does not change.
 * Any read but a scan is repeated after a passing failure.
 */
export function freshness(stamp, mode) {
  const { revision } = pulse.get();
  const isKnown = revision && stamp.revision;
  const isBehind = isKnown && BigInt(revision) > BigInt(stamp.revision);
  if (mode === 'scan') return isBehind ? 'outdated' : 'current';
  if (isPassing(stamp.error)) return 'due';
  if (mode === 'fixed' || (mode === 'follow' && isKnown && !isBehind)) return 'current';
  const wait = stamp.due - performance.now();
  if (wait <= 0) return 'due';
  return isBehind && wait > POLL_MILLIS ? 'outdated' : 'current';
}

/**
 * Reads a path, and again after a reload, when `version` changes, and as its freshness() says.
 * Returns {data, outdated} or {error}, or neither while loading, but never the answer to other
 * parameters, nor a scan that is being repeated. `revisionOf(data)` is the revision that was read.
 */
export function useGet(path, params = {}, { mode = 'follow', version, revisionOf } = {}) {
  const age = generation.use();
  const request = JSON.stringify([path, params]);
  const [state, setState] = useState({});
  const [turn, setTurn] = useState(0);
  const isReading = useRef();
  useEffect(() => {
    const abort = new AbortController();
    const stamp = beginRead();
    isReading.current = true;
    get(path, params, abort.signal)
      .then((data) => ({ data, stamp: stamp(revisionOf ? revisionOf(data) : data.revision) }),
        (error) => ({ error, stamp: stamp(undefined, error) }))
      .then((result) => {
        if (abort.signal.aborted) return;
        isReading.current = false;
        setState({ request, age, ...result });
      });
    return () => abort.abort();
  }, [request, version, turn, age]);

  const isAnswered = state.request === request && (mode !== 'scan' || state.age === age);
  const effective = { not_found: 'follow', unsupported: 'fixed' }[state.error?.code] ?? mode;
  const fresh = isAnswered && freshness(state.stamp, effective);
  useEffect(() => {
    if (fresh === 'due' && !isReading.current) setTurn(turn + 1);
  }, [pulse.use()]);
  return isAnswered ? { ...state, outdated: fresh === 'outdated' } : {};
}
