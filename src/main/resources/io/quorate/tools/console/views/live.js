import { html, useEffect, useState } from '/lib/preact.js';
import { generation, stream, visible } from '/api.js';
import { b64, raw, shown } from '/bytes.js';
import { clock, plural } from '/format.js';
import { Badge, Empty, Failure, Icon, Note, Table } from '/ui.js';

const ROWS_MAX = 200;

/** Returns the newest rows first. A row is a change, or has the text of a `gap`. */
function useChanges(target, active) {
  const [rows, setRows] = useState([]);
  const [status, setStatus] = useState({});
  useEffect(() => {
    if (!active) return undefined;
    const abort = new AbortController();
    const add = (fresh) => setRows((old) => [...fresh, ...old].slice(0, ROWS_MAX));
    function onEvent(name, { revision, time, skipped, changes }) {
      if (name === 'ready') {
        setStatus({ revision });
        const gap = { gap: `Not watched up to revision ${revision}` };
        setRows((old) => (old.length ? [gap, ...old.slice(old[0].gap ? 1 : 0)] : old));
      } else {
        const gaps = Number(skipped) ? [{ gap: `${plural(skipped, 'change')} skipped` }] : [];
        add([...changes.map((change) => ({ ...change, time })).reverse(), ...gaps]);
      }
    }
    setStatus({});
    stream('watch', target, abort.signal, onEvent)
      .catch((error) => abort.signal.aborted || setStatus({ error }));
    return () => abort.abort();
  }, [active, generation.use()]);
  return { rows, ...status };
}

function Kind({ change }) {
  if (change.deleted) return html`<${Badge} tone="bad">deleted<//>`;
  return change.version === '1'
    ? html`<${Badge} tone="good">created<//>`
    : html`<${Badge}>changed<//>`;
}

function Change({ change, prefix, link }) {
  const text = change.key.text;
  const head = shown(prefix ?? '');
  return html`
    <tr>
      <td class="muted">${clock(change.time)}</td>
      <td class="number">${change.modRevision}</td>
      <td><${Kind} change=${change} /></td>
      ${link && html`
        <td class="mono clip">
          <a href=${link(raw(change.key))} title=${text}>
            ${(text.startsWith(head) && text.slice(head.length)) || text}
          </a>
        </td>`}
      <td class="mono clip muted">
        ${change.hidden ? html`<${Icon} name="lock" /> secret` : change.preview}
      </td>
    </tr>`;
}

/** The changes under a `prefix` or of the key `bytes`. A hidden tab gives its connection back. */
export function Live({ prefix, bytes, link }) {
  const [paused, setPaused] = useState(false);
  const target = bytes ? { key: b64(bytes) } : { prefix: b64(prefix) };
  const { rows, revision, error } = useChanges(target, visible.use() && !paused);
  const columns = ['Seen', '>Revision', 'Change', ...(link ? ['Key'] : []), 'Value'];
  const running = revision && !paused;
  return html`
    <div class="bar">
      <span class="health ${running ? 'good' : ''}">
        <i />${paused || error
          ? 'Not watching'
          : revision ? `Watching since revision ${revision}` : 'Connecting'}
      </span>
      <button onClick=${() => setPaused(!paused)}>${paused ? 'Resume' : 'Pause'}</button>
    </div>
    ${error && html`<${Failure} error=${error} />`}
    ${!rows.length && running && html`<${Empty} title="No changes yet" />`}
    ${rows.length > 0 && html`
      <${Table} columns=${columns}>
        ${rows.map((row) => (row.gap
          ? html`<tr class="skipped"><td colspan=${columns.length}>${row.gap}</td></tr>`
          : html`<${Change} key=${row.modRevision + row.key.b64} change=${row}
            prefix=${prefix} link=${link} />`))}
      <//>
      <${Note}>
        At most the newest ${ROWS_MAX} changes, with the time at which the console saw them.
      <//>`}`;
}
