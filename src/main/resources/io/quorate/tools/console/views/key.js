import { html, useState } from '/lib/preact.js';
import { reload, useGet } from '/api.js';
import { b64, raw } from '/bytes.js';
import { draftAt } from '/drafts.js';
import { seconds, size } from '/format.js';
import { mayWriteKey } from '/rights.js';
import { flag, hrefWith } from '/route.js';
import { Badge, Banner, LeaseLink, Loaded, Note, Path, Reload, Tabs } from '/ui.js';
import { Edit } from '/views/editor.js';
import { History } from '/views/history.js';
import { Live } from '/views/live.js';
import { Fold, Hidden, Text } from '/views/value.js';
import { Bypass, ask } from '/writes.js';

const FORMATS = {
  json: 'JSON', yaml: 'YAML', kubernetes: 'Object', encrypted: 'Encryption',
  text: 'Text', hex: 'Hex',
};

const remove = ({ key, modRevision }) => ask({
  title: 'Delete this key?',
  text: html`
    <p class="mono subject">${key.text}</p>
    <p>It is deleted only if it has not changed since revision ${modRevision}.</p>
    <${Bypass} bytes=${raw(key)} />`,
  action: 'Delete', danger: true, path: 'delete', body: { key: key.b64, modRevision },
});

function whyNotEditable({ value }) {
  if (value.hidden) return 'Reveal the value to edit it';
  return value.editable ? null : 'Only text with uniform line endings can be edited';
}

function Lease({ id }) {
  const { data, error } = useGet('lease', { id }, { mode: 'poll' });
  const left = data && `${seconds(data.ttl)} of ${seconds(data.grantedTtl)} left`;
  const state = error?.code === 'not_found' ? 'ended' : left;
  return html`<${LeaseLink} id=${id} /> <span class="muted">${state}</span>`;
}

const Facts = ({ found }) => html`
  <dl class="facts">
    <div><dt>Size</dt><dd>${size(found.value.size)}</dd></div>
    <div><dt>Version</dt><dd>${found.version}</dd></div>
    <div><dt>Created at revision</dt><dd>${found.createRevision}</dd></div>
    <div><dt>Changed at revision</dt><dd>${found.modRevision}</dd></div>
    <div>
      <dt>Lease</dt>
      <dd>${found.lease === '0' ? 'none' : html`<${Lease} id=${found.lease} />`}</dd>
    </div>
  </dl>`;

/** Says so if the key is no longer as it was `found`. */
function Changed({ found, data }) {
  if (!data || data.modRevision === found.modRevision
    || BigInt(data.revision) <= BigInt(found.revision)) {
    return null;
  }
  return html`
    <${Banner} tone="warn">
      <p>
        The key has since been${' '}
        ${data.modRevision === '0' ? 'deleted' : `changed, at revision ${data.modRevision}`}.
      </p>
      <button onClick=${reload}>Show the current state</button>
    <//>`;
}

function Value({ found, setReveal, onFull, ...fold }) {
  const { value } = found;
  const formats = value.formats.map((format) =>
    [FORMATS[format] ?? format, hrefWith({ format }), format === value.format]);
  return html`
    <${Facts} found=${found} />
    <div class="bar">
      <${Badge}>${value.kind}<//>
      <div class="actions">
        ${value.foldable && html`<${Fold} ...${fold} />`}
        ${!value.hidden && html`<${Tabs} kind="choice" label="Format" items=${formats} />`}
      </div>
    </div>
    ${value.hidden
      ? html`<${Hidden} onReveal=${() => setReveal(true)} />`
      : html`<${Text} value=${value} />`}
    ${value.truncated && html`
      <${Note}>
        Only the beginning is shown. ${onFull && html`<button onClick=${onFull}>Show all</button>`}
      <//>`}`;
}

export function Key({ bytes, params, separator, link }) {
  const { tab, revision, format } = params;
  // Not in the link, so that a link never opens a secret.
  const [reveal, setReveal] = useState(false);
  const [full, setFull] = flag('full');
  const [unfold, setUnfold] = flag('unfold');
  const [editing, setEditing] = useState(() => Boolean(draftAt({ key: bytes })));
  const latest = useGet('changed', { key: b64(bytes) });
  const result = useGet('value', { key: b64(bytes), revision, format, reveal, full, unfold },
    { mode: 'fixed' });
  const current = !tab && !revision && !editing && mayWriteKey(bytes) && result.data;
  const tabs = [['Value'], ['History', 'history'], ['Live', 'live']].map(([label, name]) =>
    [label, link({ key: bytes, tab: name }), tab === name]);
  const secret = { bytes, reveal, onReveal: () => setReveal(true) };

  function content() {
    if (tab === 'history') {
      return html`
        <${Loaded} result=${latest}>
          ${({ modRevision }) =>
            html`<${History} ...${secret} params=${params} link=${link} version=${modRevision} />`}
        <//>`;
    }
    if (tab === 'live') return html`<${Live} bytes=${bytes} />`;
    if (editing && !revision) {
      return html`<${Edit} ...${secret} onClose=${() => setEditing(false)} />`;
    }
    const missing = html`The key does not exist${revision && ` at revision ${revision}`}. Its${' '}
      <a href=${tabs[1][1]}>history</a> may have earlier values.`;
    return html`
      ${revision && html`
        <${Banner} tone="warn">
          <p>
            This is the value at revision ${revision}. <a href=${tabs[0][1]}>Show the current one</a>
          </p>
        <//>`}
      <${Loaded} result=${result} hints=${{ not_found: missing }}>
        ${(found) => html`
          ${!revision && html`<${Changed} found=${found} data=${latest.data} />`}
          <${Value} found=${found} setReveal=${setReveal} unfold=${unfold} setUnfold=${setUnfold}
            onFull=${!full && (() => setFull(true))} />`}
      <//>`;
  }

  return html`
    <header>
      <h2>
        <${Path} bytes=${bytes} separator=${separator} link=${(prefix) => link({ prefix })} />
      </h2>
      <div class="actions">
        ${reveal && html`<button onClick=${() => setReveal(false)}>Hide</button>`}
        ${current && html`
          <button disabled=${Boolean(whyNotEditable(current))} title=${whyNotEditable(current)}
            onClick=${() => setEditing(true)}>Edit</button>
          <button onClick=${() => remove(current)}>Delete</button>`}
        <${Reload} />
      </div>
    </header>
    <${Tabs} label="Key" items=${tabs} />
    ${content()}`;
}
