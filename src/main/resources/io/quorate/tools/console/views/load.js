import { html, useRef } from '/lib/preact.js';
import { useGet } from '/api.js';
import { raw } from '/bytes.js';
import { clock, millis, rate, seconds, size } from '/format.js';
import { flag, href } from '/route.js';
import { Badge, Banner, Card, KeyLink, Loaded, Loading, Meter, Note, Table } from '/ui.js';

const ROWS = 10;
const HINTS = {
  unsupported: 'Only Quorate counts calls by prefix, user and host, and keeps the slow ones.',
  denied: 'The load reveals the names of keys and users, so it needs the role root.',
};

/** The members count only from the first question on. */
const isCounted = (top) => top?.windowMillis >= 500;

const method = (name) => name.replace(/^\/[^/]*\./, '');

/** A range of all keys begins at the key of one zero byte. */
const prefixLink = (name) => (raw(name) === '\0'
  ? html`<span class="muted">all keys, as for a backup</span>`
  : html`<a href=${href('keys', { prefix: raw(name) })}>${name.text}</a>`);

function Ranking({ title, column, table, unnamed, show = (name) => name.text }) {
  const rows = table.other.weight ? [...table.rows, table.other] : table.rows;
  const total = rows.reduce((sum, row) => sum + row.weight, 0);
  const label = (row) => (row !== table.other && row.name.b64
    ? show(row.name)
    : html`<span class="muted">${row === table.other ? 'all others' : unnamed}</span>`);
  return html`
    <${Card} title=${title}>
      ${rows.length
        ? html`
          <${Table} columns=${[column, 'Share', '>Calls/s', '>Writes/s', '>In/s', '>Out/s']}>
            ${rows.map((row) => html`
              <tr key=${row === table.other ? 'other' : `=${row.name.b64}`}>
                <td class="mono clip" title=${row.name?.text}>${label(row)}</td>
                <td class="share"><${Meter} share=${row.weight / total} /></td>
                <td class="number">${rate(row.calls)}</td>
                <td class="number">${rate(row.writes)}</td>
                <td class="number">${size(row.requestBytes)}</td>
                <td class="number">${size(row.responseBytes)}</td>
              </tr>`)}
          <//>`
        : html`<${Note}>No calls in this period.<//>`}
    <//>`;
}

const SlowCall = ({ call }) => html`
  <tr>
    <td class="muted">${clock(call.time)}</td>
    <td class="number"><b>${millis(call.durationMicros / 1000)}</b></td>
    <td class="nowrap">
      ${call.stage} <span class="muted">${millis(call.stageMicros / 1000)}</span>
    </td>
    <td class="mono nowrap">
      ${method(call.method)}
      ${call.status !== 'OK' && html` <${Badge} tone="bad">${call.status}<//>`}
    </td>
    <td class="mono clip" title=${call.key.text}>
      ${call.rangeEnd.b64
        ? `${call.key.text} to ${call.rangeEnd.text}`
        : call.key.b64 && html`<${KeyLink} bytes=${call.key} />`}
    </td>
    <td class="mono nowrap">${call.user && `${call.user}@`}${call.host}</td>
    <td class="nowrap">${call.member}</td>
    <td class="number">${size(call.requestBytes)}</td>
    <td class="number">${size(call.responseBytes)}</td>
  </tr>`;

function Top({ top }) {
  const columns = [
    'Time', '>Duration', 'Slowest stage', 'Method', 'Key', 'Caller', 'Member', '>In', '>Out'
  ];
  return html`
    ${top.members.filter((member) => member.reason).map((member) => html`
      <${Banner} tone="warn">
        <p><strong>${member.name} is not included: </strong>${member.reason}</p>
      <//>`)}
    <div class="pair">
      <${Ranking} title="By prefix" column="Prefix" table=${top.prefixes}
        unnamed="no prefix" show=${prefixLink} />
      <${Ranking} title="By method" column="Method" table=${top.methods}
        show=${(name) => method(name.text)} />
      <${Ranking} title="By user" column="User" table=${top.users}
        unnamed="no user" />
      <${Ranking} title="By host" column="Host" table=${top.hosts}
        unnamed="unknown" />
    </div>
    <${Card} title="Slow calls">
      ${top.slowCalls.length
        ? html`<${Table} columns=${columns}>${top.slowCalls.map((call) =>
          html`<${SlowCall} call=${call} />`)}<//>`
        : html`<${Note}>No member has seen a slow call.<//>`}
    <//>`;
}

export function Load() {
  const [paused, setPaused] = flag('paused');
  const result = useRef({});
  const isFrozen = paused && isCounted(result.current.data);
  const newest = useGet('top', { limit: ROWS }, { mode: isFrozen ? 'fixed' : 'poll' });
  if (!isFrozen) result.current = newest;
  const top = result.current.data;
  if (top && !isCounted(top)) return html`<${Loading}>The members have begun to count calls…<//>`;
  return html`
    ${top && html`
      <div class="bar page">
        <h2>Calls to all members in the last ${seconds(top.windowMillis / 1000)}</h2>
        <button onClick=${() => setPaused(!paused)}>${paused ? 'Resume' : 'Pause'}</button>
      </div>`}
    <${Loaded} result=${result.current} hints=${HINTS}>
      ${(data) => html`<${Top} top=${data} />`}
    <//>`;
}
