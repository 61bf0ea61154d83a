// Every write goes through ask(): a dialog first, and afterwards a notice of what was done.
import { html, useLayoutEffect, useRef, useState } from '/lib/preact.js';
import { post, reload, session } from '/api.js';
import { sentence } from '/format.js';
import { store } from '/store.js';
import { Banner, IconButton, submit } from '/ui.js';

const question = store(null);
export const notice = store(null);

/**
 * Asks, and posts `body` and the dialog's fields to `path`. The request has a `title`, a `text` and
 * the label `action`, and may have `danger`, `onDone(answer)` and `onConflict(answer)`, which
 * returns whether it has shown the conflict.
 */
export function ask(request) {
  notice.set(null);
  question.set(request);
}

/** For a question that writes the key `bytes`. */
export const Bypass = ({ bytes }) => bytes.startsWith('/registry/') && html`
  <${Banner} tone="warn">
    <p>
      <strong>This bypasses the API server of Kubernetes, </strong>
      with its validation, admission and finalizers. Prefer kubectl.
    </p>
  <//>`;

const UNKNOWN = 'This may or may not have taken effect. ';
const isUnknown = (error) => error.code === 'unknown' || error.code === 'gone';

const LEASE_ENDED = 'The lease of the key has ended, so nothing was written. '
  + 'Without a lease, the key stays until it is deleted.';

const reason = (error) => (error.code === 'lease_ended' ? LEASE_ENDED : sentence(error.message));

const Failed = ({ error }) => html`
  <${Banner} tone=${isUnknown(error) ? 'warn' : 'bad'}>
    <p>${isUnknown(error) && html`<strong>${UNKNOWN}</strong>`}${reason(error)}</p>
  <//>`;

function Dialog({ request }) {
  const dialog = useRef();
  const [{ busy, error }, setState] = useState({});
  const withoutLease = error?.code === 'lease_ended';
  const close = () => dialog.current?.close();
  useLayoutEffect(() => dialog.current.showModal(), []);

  async function write(fields) {
    setState({ busy: true });
    try {
      const answer = await post(request.path, { ...request.body, ...fields, withoutLease });
      close();
      notice.set(answer.message);
      request.onDone?.(answer);
    } catch (error) {
      if (error.code === 'conflict' && request.onConflict?.(error.body)) {
        close();
      } else if (dialog.current) {
        setState({ error });
      } else {
        const doubt = isUnknown(error) ? UNKNOWN : '';
        notice.set(`${request.action}: ${doubt}${reason(error)}`);
      }
    }
    reload();
  }

  // Cancel has the focus, so that a stray Enter writes nothing.
  return html`
    <dialog ref=${dialog} aria-labelledby="question"
        onClose=${() => question.get() === request && question.set(null)}>
      <form onSubmit=${submit(write)}>
        <h2 id="question">${request.title}</h2>
        ${request.text}
        ${error && html`<${Failed} error=${error} />`}
        <footer>
          <button type="button" autofocus onClick=${close}>
            ${busy || error ? 'Close' : 'Cancel'}
          </button>
          ${(!error || withoutLease) && html`
            <button class=${request.danger ? 'danger' : 'primary'} disabled=${busy}>
              ${busy ? 'Working…' : withoutLease ? 'Write without a lease' : request.action}
            </button>`}
        </footer>
      </form>
    </dialog>`;
}

export function Writes() {
  const request = question.use();
  const message = notice.use();
  const { user, login, error } = session.use() ?? {};
  // Both may show what only the previous user was allowed to see.
  useLayoutEffect(() => {
    question.set(null);
    notice.set(null);
  }, [user, login, Boolean(error)]);
  return html`
    ${request && html`<${Dialog} key=${request} request=${request} />`}
    <div class="notices" role="status">
      ${message && html`
        <div class="notice">
          <span>${message}</span>
          <${IconButton} name="close" label="Dismiss" onClick=${() => notice.set(null)} />
        </div>`}
    </div>`;
}
