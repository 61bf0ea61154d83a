import { html, useEffect, useRef, useState } from '/lib/preact.js';
import { POLL_MILLIS, generation, isPassing, stream, visible } from '/api.js';
import { b64, raw, shown } from '/bytes.js';
import { clock, plural } from '/format.js';
import { Badge, Empty, Failure, Icon, Note, Table } from '/ui.js';

const ROWS_MAX = 200;

/**
 * Returns the newest rows first. A row is a change, or has the text of a `gap`. The list of a
 * prefix begins in the past, and any list continues where it stopped, as far as the console allows.
 */
function useChanges({ prefix, bytes }, active) {
  const [rows, setRows] = useState([]);
  const [status, setStatus] = useState({});
  const [attempt, setAttempt] = useState(0);
  const seen = useRef({}).current;
  useEffect(() => {
    if (!active) return undefined;
    const abort = new AbortController();
    const add = (fresh) => setRows((old) =>
      [...fresh, ...old.slice(fresh.at(-1)?.missed && old[0]?.missed ? 1 : 0)].slice(0, ROWS_MAX));
    let begin;
    function onReady({ revision, now }) {
      if (seen.revision && seen.revision !== revision) {
        add([{ gap: `Not watched up to revision ${revision}`, missed: true }]);
      }
      begin = BigInt(now);
      seen.since ??= revision;
      seen.revision = revision;
      setStatus({ revision: seen.since });
    }
    function onChanges({ time, skipped, changes: batch }) {
      const gaps = Number(skipped) ? [{ gap: `${plural(skipped, 'change')} skipped` }] : [];
      const timed = (change) => (BigInt(change.modRevision) > begin ? { ...change, time } : change);
      add([...batch.map(timed).reverse(), ...gaps]);
      seen.revision = batch.at(-1).modRevision;
    }
    const target = bytes
      ? { key: b64(bytes), after: seen.revision }
      : { prefix: b64(prefix), after: seen.revision ?? 0 };
    let retry;
    function onEnd(error) {
      if (abort.signal.aborted) return;
      setStatus({ error });
      if (isPassing(error) || error.code === 'compacted') {
        retry = setTimeout(() => setAttempt(attempt + 1), POLL_MILLIS);
      }
    }
    setStatus(({ error }) => ({ error }));
    stream('watch', target, abort.signal,
      (name, data) => (name === 'ready' ? onReady(data) : onChanges(data)))
      .catch(onEnd);
    return () => {
      abort.abort();
      clearTimeout(retry);
    };
  }, [active, attempt, generation.use()]);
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
      <td class="muted">${change.time ? clock(change.time) : 'earlier'}</td>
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
  const { rows, revision, error } = useChanges({ prefix, bytes }, visible.use() && !paused);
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
    ${!rows.length && running && html`<${Empty} title="No changes since then" />`}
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
