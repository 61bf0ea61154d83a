// What the user may do, so that the page offers nothing else. The members enforce it.
import { get, leaderless, reload, session } from '/api.js';
import { raw } from '/bytes.js';
import { store } from '/store.js';

const READ_EVERY_MILLIS = 10000;

/** The answer of /api/rights with its `user`; null before the first one. */
export const rights = store(null);

const current = () => (rights.get()?.user === session.get()?.user ? rights.get() : null);

/** If no member can tell, the rights stay as they were, and unknown ones allow nothing. */
async function readRights(signal) {
  const { user } = session.get();
  const found = await get('rights', {}, signal).then((data) => ({ ...data, user }), () => null);
  const known = current();
  if (!found || signal.aborted || JSON.stringify(found) === JSON.stringify(known)) return;
  rights.set(found);
  if (known) reload();
}

/** Follows the user's roles until the returned function is called. */
export function followRights() {
  const abort = new AbortController();
  (async () => {
    while (!abort.signal.aborted) {
      await readRights(abort.signal);
      await new Promise((resume) => setTimeout(resume, READ_EVERY_MILLIS));
    }
  })();
  return () => abort.abort();
}

export const isRoot = () => Boolean(current()?.root);

/** False until the rights are known. */
export const isRestricted = () => Boolean(current()?.roles);

/** The permissions to 'read' or to 'write'. */
export const permissions = (access) => (current()?.roles ?? [])
  .flatMap((role) => role.permissions).filter(({ type }) => type.includes(access));

function covers({ scope, key, rangeEnd }, bytes) {
  if (scope === 'key') return bytes === raw(key);
  return bytes >= raw(key) && (scope === 'from' || bytes < raw(rangeEnd));
}

export const mayMaintain = () => session.get().allowWrites && isRoot();

/** Keys that were read without a leader can only be looked at. */
const mayWriteIf = (test) => session.get().allowWrites && !leaderless.get()
  && (isRoot() || permissions('write').some(test));

export const mayWriteKey = (bytes) => mayWriteIf((each) => covers(each, bytes));

/** Whether any key under `prefix` may be written. */
export const mayWriteUnder = (prefix) =>
  mayWriteIf((each) => covers(each, prefix) || raw(each.key).startsWith(prefix));
