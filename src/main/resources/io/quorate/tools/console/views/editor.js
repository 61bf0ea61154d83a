import { html, useEffect, useLayoutEffect, useRef, useState } from '/lib/preact.js';
import { get, post } from '/api.js';
import { b64, shown, typed } from '/bytes.js';
import { draftAt, dropDraft, keepDraft } from '/drafts.js';
import { sentence, size } from '/format.js';
import { Banner, Loaded } from '/ui.js';
import { Difference, Hidden, Lines } from '/views/value.js';
import { Bypass, ask } from '/writes.js';

function Conflict({ lost: { seen, current }, ...secret }) {
  return html`
    <${Banner} tone="warn">
      <p>
        <strong>Nothing was written. </strong>
        ${current
          ? `Someone else changed the key at revision ${current.modRevision}, as shown below. `
          : 'Someone else deleted the key. '}
        Your text is still here, and saving it now replaces their change.
      </p>
    <//>
    ${current && html`<${Difference} ...${secret} from=${seen} to=${current.modRevision} />`}`;
}

function Preview({ diff, error }) {
  if (error || diff.hidden) {
    const why = sentence(error?.message ?? 'the value is a secret');
    return html`<p class="muted">The difference is not shown. ${why}</p>`;
  }
  return html`
    <${Lines} diff=${diff} />
    ${diff.breaksJson && html`
      <${Banner} tone="bad">
        <p><strong>The value was a JSON object or array, and the new one is not.</strong></p>
      <//>`}`;
}

/** Edits the `original` of the key `bytes` or, without them, creates a key under `prefix`. */
export function Editor({ bytes, original, prefix, onSaved, onClose, ...secret }) {
  const form = useRef();
  const [lost, setLost] = useState(null);
  const [comparing, setComparing] = useState(false);
  const modRevision = lost ? lost.current?.modRevision ?? '0' : original?.modRevision ?? '0';
  const place = original ? { key: bytes } : { prefix };
  const [draft] = useState(() => draftAt(place));
  useLayoutEffect(() => form.current.elements[0].focus(), []);

  function onInput() {
    const { key, text } = form.current.elements;
    keepDraft(place, { original, key: key?.value, text: text.value });
  }

  const finish = (next) => (key) => {
    dropDraft(place);
    next(key);
  };

  function onConflict({ current }) {
    const isShown = Boolean(original && form.current);
    if (isShown) setLost({ seen: original.modRevision, current });
    return isShown;
  }

  async function save(event) {
    event.preventDefault();
    if (comparing) return;
    setComparing(true);
    // The field ends its lines with LF, whatever it was given.
    const ending = original?.text.includes('\r\n') ? '\r\n' : '\n';
    const text = form.current.elements.text.value.replaceAll('\n', ending);
    const key = bytes ?? typed(form.current.elements.key.value);
    const creates = modRevision === '0';
    const body = { key: b64(key), modRevision, text, lease: original?.lease ?? '0' };
    const preview = !creates
      && await post('preview', { ...body, reveal: secret.reveal, unfold: true })
        .then((diff) => ({ diff }), (error) => ({ error }));
    if (!form.current) return;
    setComparing(false);
    ask({
      title: creates ? 'Create this key?' : 'Save this value?',
      text: html`
        <p class="mono subject">${shown(key)}</p>
        ${preview && html`<${Preview} ...${preview} />`}
        <p>
          The value of ${size(new Blob([text]).size)} is written only if the key${' '}
          ${creates ? 'does not exist' : `has not changed since revision ${modRevision}`}.
        </p>
        <${Bypass} bytes=${key} />`,
      action: creates ? 'Create' : 'Save',
      path: 'put',
      body,
      onDone: () => finish(onSaved)(key),
      onConflict,
    });
  }

  return html`
    ${lost && html`<${Conflict} lost=${lost} bytes=${bytes} ...${secret} />`}
    <form class="editor" ref=${form} autocomplete="off" onInput=${onInput} onSubmit=${save}>
      ${!original && html`
        <label>
          Key<input class="mono" name="key" required defaultValue=${draft?.key ?? shown(prefix)} />
        </label>`}
      <textarea class="mono" name="text" aria-label="New value" spellcheck=${false}
        defaultValue=${draft?.text ?? original?.text ?? ''} />
      <footer>
        <button type="button" onClick=${finish(onClose)}>Cancel</button>
        <button class="primary">${comparing ? 'Comparing…' : 'Save'}</button>
      </footer>
    </form>`;
}

/** Reads the exact value once: a reload must not move the revision that the write compares. */
export function Edit({ bytes, reveal, onReveal, onClose }) {
  const [result, setResult] = useState({ data: draftAt({ key: bytes })?.original });
  useEffect(() => {
    if (result.data) return;
    get('edit', { key: b64(bytes), reveal }).then(
      (data) => setResult({ data: { ...data, isSecret: reveal } }), (error) => setResult({ error }));
  }, []);
  if (result.data?.isSecret && !reveal) return html`<${Hidden} isEdited onReveal=${onReveal} />`;
  return html`
    <${Loaded} result=${result}>
      ${(original) => html`
        <${Editor} bytes=${bytes} original=${original} reveal=${reveal} onReveal=${onReveal}
          onSaved=${onClose} onClose=${onClose} />`}
    <//>
    ${result.error && html`
      <div class="bar"><button onClick=${onClose}>Back to the value</button></div>`}`;
}
