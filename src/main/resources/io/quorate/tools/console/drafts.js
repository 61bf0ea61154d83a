// Text that was typed and not saved. It outlives its editor and the login, but never leaves the
// memory of this window, since it may be a secret.
import { session } from '/api.js';
import { store } from '/store.js';

/** Each has the `user`, the `place` of its editor, which is {key} or {prefix}, and its fields. */
const all = store([]);

const isOwn = (draft) => draft.user === session.get()?.user;
const isAt = ({ key, prefix }) => (draft) =>
  isOwn(draft) && draft.place.key === key && draft.place.prefix === prefix;

export const useDrafts = () => all.use().filter(isOwn);

export const draftAt = (place) => all.get().find(isAt(place));

export const dropDraft = (place) => all.set(all.get().filter((draft) => !isAt(place)(draft)));

export function keepDraft(place, fields) {
  dropDraft(place);
  all.set([...all.get(), { ...fields, place, user: session.get().user }]);
}

addEventListener('beforeunload', (event) => {
  if (all.get().length) event.preventDefault();
});
