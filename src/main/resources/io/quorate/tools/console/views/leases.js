import { html, useEffect, useRef } from '/lib/preact.js';
import { useGet } from '/api.js';
import { count, plural, seconds } from '/format.js';
import { isRestricted } from '/rights.js';
import { hrefWith } from '/route.js';
import { Card, Empty, KeyLink, Loaded, Meter, Note, Reload, Table } from '/ui.js';

const isId = (text) => /^-?[0-9a-f]{1,16}$/i.test(text ?? '');

const HINTS = {
  denied: 'This user may not read all keys of the lease.',
  not_found: 'The lease has expired or was revoked.',
};

const Facts = ({ lease }) => html`
  <dl class="facts">
    <div><dt>Left</dt><dd>${seconds(lease.ttl)}</dd></div>
    <div><dt>Granted</dt><dd>${seconds(lease.grantedTtl)}</dd></div>
    <div><dt>Keys</dt><dd>${count(lease.keyCount)}</dd></div>
  </dl>
  ${lease.keys.length > 0 && html`
    <${Table} columns=${['Key']}>
      ${lease.keys.map((key) => html`<tr><td class="clip"><${KeyLink} bytes=${key} /></td></tr>`)}
    <//>`}
  ${lease.keys.length < lease.keyCount
    && html`<${Note}>Only the first ${lease.keys.length} keys are shown.<//>`}`;

function Lease({ id }) {
  const result = useGet('lease', { id }, { mode: 'poll' });
  const place = useRef();
  useEffect(() => void place.current.scrollIntoView({ block: 'nearest' }), [Boolean(result.data)]);
  return html`
    <div class="pinned" ref=${place}>
      <${Card} title="Lease ${id}">
        <${Loaded} result=${result} hints=${HINTS}>${(lease) => html`<${Facts} lease=${lease} />`}<//>
      <//>
    </div>`;
}

function List({ page, params }) {
  if (!Number(page.total)) return html`<${Empty} title="No leases" />`;
  return html`
    <${Table} columns=${['Lease', 'Time left', '>Granted']}>
      ${page.leases.map(({ id, ttl, grantedTtl }) => html`
        <tr key=${id} class=${id === params.id ? 'selected' : ''}>
          <td><a class="mono" href=${hrefWith({ id })}>${id}</a></td>
          <td class="share"><${Meter} share=${ttl / grantedTtl} />${seconds(ttl)}</td>
          <td class="number">${seconds(grantedTtl)}</td>
        </tr>`)}
    <//>
    <${Note}>
      ${plural(page.total, 'lease')}.
      ${params.from && html` <a href=${hrefWith({ from: null })}>First page</a>`}
      ${page.next && html` <a href=${hrefWith({ from: page.next })}>Next page</a>`}
    <//>`;
}

function All({ params }) {
  const result = useGet('leases', { from: isId(params.from) && params.from }, { mode: 'poll' });
  return html`
    <div class="pair">
      <${Card} title="Leases" aside=${html`<${Reload} />`}>
        <${Loaded} result=${result}>${(page) => html`<${List} page=${page} params=${params} />`}<//>
      <//>
      ${isId(params.id)
        ? html`<${Lease} key=${params.id} id=${params.id} />`
        : result.data?.leases.length > 0
          && html`<div class="card"><${Empty} title="Select a lease to see its keys" /></div>`}
    </div>`;
}

/** The list needs the right to read the keys of all leases, but a key links to its own lease. */
export const Leases = ({ params }) => (isRestricted() && isId(params.id)
  ? html`<${Lease} key=${params.id} id=${params.id} />`
  : html`<${All} params=${params} />`);
