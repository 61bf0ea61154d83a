// The page of a prefix: a header, and below it the SECTIONS.
import { html, useRef, useState } from '/lib/preact.js';
import { useGet } from '/api.js';
import { b64, raw, shown } from '/bytes.js';
import { draftAt } from '/drafts.js';
import { count, moment, plural, size } from '/format.js';
import { isRestricted, isRoot, mayWriteUnder } from '/rights.js';
import { go, href, hrefWith } from '/route.js';
import { Badge, Empty, LeaseLink, Loaded, Note, Path, Reload, Table } from '/ui.js';
import { Editor } from '/views/editor.js';
import { Live } from '/views/live.js';
import { LATEST, Revert } from '/views/revert.js';

/** A prefix with more keys is scanned, and counted again, only on request. */
const CHEAP_KEYS_MAX = 100000;

const COLUMNS = {
  Key: (row) => raw(row.key),
  '>Size': (row) => Number(row.size ?? 0),
  '>Version': (row) => BigInt(row.version),
  '>Changed at': (row) => BigInt(row.modRevision),
  Time: (row) => BigInt(row.modRevision),
  Lease: (row) => row.lease,
};

const Section = ({ title, children }) => html`
  <section class="part" aria-label=${title}><h3>${title}</h3>${children}</section>`;

function ScannedSize({ prefix }) {
  const { data, error } = useGet('usage', { prefix: b64(prefix), limit: 1, fresh: true });
  if (error) return error.code === 'denied' ? 'needs the role root' : 'unknown';
  return data
    ? html`${size(data.total.liveBytes)} <small>at revision ${data.revision}</small>`
    : '…';
}

/** Any reader can add up a single page. More keys need a scan. */
function Size({ page, prefix, space }) {
  const keys = page.keys.filter((row) => !row.deleted);
  if (keys.length === Number(page.count) && keys.every((row) => row.size != null)) {
    return size(keys.reduce((sum, row) => sum + raw(row.key).length + Number(row.size), 0));
  }
  return page.count > CHEAP_KEYS_MAX
    ? html`<a href=${space}>Scan</a>`
    : html`<${ScannedSize} prefix=${prefix} />`;
}

const sortName = (title) => title.match(/\w+/)[0].toLowerCase();

function Rows({ keys, prefix, params, link }) {
  const isAscending = !params.descending;
  const order = {
    title: Object.keys(COLUMNS).find((title) => sortName(title) === params.sort) ?? 'Key',
    direction: isAscending ? 'ascending' : 'descending',
  };
  const onSort = (title) => go(hrefWith({
    sort: sortName(title), descending: title === order.title && isAscending ? '1' : null,
  }));
  const sorted = keys.map((row) => [COLUMNS[order.title](row), row])
    .sort(([a], [b]) => ((a > b) - (a < b)) * (isAscending ? 1 : -1));
  const head = shown(prefix);
  const name = ({ text }) => (text.startsWith(head) && text.slice(head.length)) || text;
  return html`
    <${Table} columns=${Object.keys(COLUMNS)} order=${order} onSort=${onSort}>
      ${sorted.map(([, row]) => html`
        <tr key=${row.key.b64}>
          <td class="mono clip">
            <a href=${link({ key: raw(row.key), tab: row.deleted ? 'history' : null })}
              title=${row.key.text}>${name(row.key)}</a>
          </td>
          ${row.deleted
            ? html`
              <td colspan="2" class="number nowrap">
                <${Badge} tone="bad">deleted<//>${' '}
                <a href=${hrefWith({ point: LATEST, only: raw(row.key), since: null })}>
                  Preview undo
                </a>
              </td>`
            : html`
              <td class="number">${size(row.size)}</td>
              <td class="number">${count(row.version)}</td>`}
          <td class="number">${row.modRevision}</td>
          <td class="nowrap">${moment(row.time)}</td>
          <td>${row.lease !== '0' && html`<${LeaseLink} id=${row.lease} />`}</td>
        </tr>`)}
    <//>`;
}

function Contents({ prefix, params, link, space }) {
  const from = /^[\w-]+$/.test(params.page ?? '') ? params.page : null;
  const asked = { prefix: b64(prefix), from, deleted: Boolean(params.deleted) };
  const mode = useRef('follow');
  const result = useGet('prefix', asked, { mode: mode.current });
  if (result.data) mode.current = result.data.count > CHEAP_KEYS_MAX ? 'scan' : 'follow';
  return html`
    <${Loaded} result=${result}>
      ${(page) => html`
        <dl class="facts">
          <div><dt>Keys</dt><dd>${count(page.count)}</dd></div>
          <div>
            <dt>Size of keys and values</dt>
            <dd><${Size} page=${page} prefix=${prefix} space=${space} /></dd>
          </div>
          <div><dt>At revision</dt><dd>${page.revision}</dd></div>
        </dl>
        ${page.keys.length > 0
          && html`<${Rows} keys=${page.keys} prefix=${prefix} params=${params} link=${link} />`}
        ${(from || page.next) && html`
          <${Note}>
            The order applies to the ${plural(page.keys.length, 'key')} of this page.
            ${from && html` <a href=${hrefWith({ page: null })}>First page</a>`}
            ${page.next && html` <a href=${hrefWith({ page: page.next })}>Next page</a>`}
          <//>`}`}
    <//>`;
}

const Changes = ({ prefix, link }) =>
  html`<${Live} prefix=${prefix} link=${(key) => link({ key })} />`;

/** A title, and a component that gets the properties of Prefix. */
const SECTIONS = [
  ['Contents', Contents],
  ['Revert', Revert],
  ['Recent changes', Changes],
];

export function Prefix(props) {
  const { prefix, params, separator, link } = props;
  const [creating, setCreating] = useState(() => Boolean(draftAt({ prefix })));
  // Counting and watching all keys is too much for a first look.
  const open = prefix !== '' || params.prefix != null;
  const space = href('space', { prefix, separator: separator === '/' ? null : separator });
  return html`
    <header>
      <h2>
        ${prefix
          ? html`<${Path} bytes=${prefix} separator=${separator}
            link=${(at) => link({ prefix: at })} />`
          : 'All keys'}
      </h2>
      <div class="actions">
        ${isRoot() && html`<a class="button" href=${space}>Space</a>`}
        ${prefix && html`<a class="button" href=${hrefWith({ root: prefix })}>Show only this</a>`}
        ${mayWriteUnder(prefix) && html`<button onClick=${() => setCreating(true)}>New key</button>`}
        <${Reload} />
      </div>
    </header>
    ${creating && html`
      <${Editor} prefix=${prefix} onClose=${() => setCreating(false)}
        onSaved=${(key) => go(link({ key }))} />`}
    ${!creating && open && SECTIONS.map(([title, Part]) => html`
      <${Section} key=${title} title=${title}><${Part} ...${props} space=${space} /><//>`)}
    ${!creating && !open && html`
      <${Empty} title="Select a key or a prefix">
        <p>A key shows its value and history, and a prefix its keys and recent changes.</p>
        ${!isRestricted() && html`<a class="button" href=${hrefWith({ prefix })}>Show all keys</a>`}
      <//>`}`;
}
