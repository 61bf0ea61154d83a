// The parts that all views share. Data is only ever rendered as text nodes.
import { html, useLayoutEffect, useRef, useState } from '/lib/preact.js';
import { reload } from '/api.js';
import { ancestors, raw, shown } from '/bytes.js';
import { useRovingFocus } from '/focus.js';
import { sentence } from '/format.js';
import { isRestricted, permissions } from '/rights.js';
import { href } from '/route.js';

const ICONS = {
  chevron: 'M6 4l4 4-4 4',
  close: 'M4 4l8 8M12 4l-8 8',
  lock: 'M3.5 7.5h9v6h-9zM5.5 7.5v-2a2.5 2.5 0 015 0v2',
  reload: 'M13 8a5 5 0 11-1.6-3.7M12 1.5v3H9',
  theme: 'M13.5 9.6A5.5 5.5 0 016.4 2.5a5.8 5.8 0 107.1 7.1z',
};

export const Icon = ({ name }) =>
  html`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d=${ICONS[name]} /></svg>`;

export const IconButton = ({ name, label, onClick }) => html`
  <button type="button" class="plain" aria-label=${label} title=${label} onClick=${onClick}>
    <${Icon} name=${name} />
  </button>`;

export const Reload = () => html`<${IconButton} name="reload" label="Reload" onClick=${reload} />`;

export const Badge = ({ tone = '', children }) =>
  html`<span class="badge ${tone}">${children}</span>`;

export const Banner = ({ tone, children }) =>
  html`<div class="banner ${tone}" role="alert">${children}</div>`;

export const Note = ({ children }) => html`<p class="note">${children}</p>`;

/** Names a section of the manual, which the console does not serve. */
export const Manual = ({ at }) => html`<span class="wrap">See <code>${at}</code>.</span>`;

export const Card = ({ title, aside, children }) => html`
  <section class="card" aria-label=${title}>
    <header><h2>${title}</h2>${aside}</header>
    ${children}
  </section>`;

export const Stat = ({ label, hint, children }) => html`
  <div class="stat"><dt>${label}</dt><dd><b>${children}</b><small>${hint}</small></dd></div>`;

export const Empty = ({ title, children }) =>
  html`<div class="empty"><strong>${title}</strong>${children}</div>`;

export const Loading = ({ children = 'Loading…' }) =>
  html`<div class="empty loading" role="status">${children}</div>`;

const FAILURES = {
  bad_point: 'That time or state cannot be used',
  compacted: 'This revision has been compacted',
  denied: 'Permission denied',
  ended: 'The watch has ended',
  gone: 'The console does not answer',
  login: 'Login required',
  no_leader: 'No leader',
  not_found: 'Not found',
  unavailable: 'No member answers',
  unsupported: 'Not available on etcd',
};
const FINAL = ['bad_point', 'compacted', 'denied', 'not_found', 'unsupported'];

/** What a restricted user may read, with `link(permission)` for those that have a page. */
const Readable = ({ link }) => html`
  <${Empty} title="This user may read only some keys">
    <p>Enter a prefix, or choose one.</p>
    ${permissions('read').filter(link).map((each) =>
      html`<a class="mono" href=${link(each)}>${each.key.text}</a>`)}
  <//>`;

/** `hints` replaces the message for some codes, and `readable` is the link of Readable. */
export function Failure({ error, hints, readable }) {
  if (error.code === 'denied' && readable && isRestricted()) {
    return html`<${Readable} link=${readable} />`;
  }
  return html`
    <div role="alert">
      <${Empty} title=${FAILURES[error.code] ?? 'The request failed'}>
        <p>${hints?.[error.code] ?? sentence(error.message)}</p>
        ${!FINAL.includes(error.code) && html`<button onClick=${reload}>Try again</button>`}
      <//>
    </div>`;
}

export const Outdated = () => html`
  <p class="note outdated" role="status">
    The store has changed since this was read. <button onClick=${reload}>Read again</button>
  </p>`;

/** Renders the result of useGet(); the child is a function of the data. */
export function Loaded({ result, waiting, children, ...advice }) {
  if (result.error) return html`<${Failure} error=${result.error} ...${advice} />`;
  if (!result.data) return html`<${Loading}>${waiting}<//>`;
  return html`${result.outdated && html`<${Outdated} />`}${children(result.data)}`;
}

/**
 * A title that begins with ">" is that of a column of numbers. With `onSort(title)` the titles are
 * buttons, and `order` is the {title, direction} of the rows.
 */
export const Table = ({ columns, order, onSort, children }) => html`
  <div class="scroll">
    <table ...${useRovingFocus()}>
      <thead>
        <tr>
          ${columns.map((title) => html`
            <th scope="col" class=${title[0] === '>' ? 'number' : ''}
                aria-sort=${order?.title === title ? order.direction : null}>
              ${onSort
                ? html`<button onClick=${() => onSort(title)}>${title.replace('>', '')}</button>`
                : title.replace('>', '')}
            </th>`)}
        </tr>
      </thead>
      <tbody>${children}</tbody>
    </table>
  </div>`;

export const percent = (share) => `${Math.min(1, share || 0) * 100}%`;

export const Meter = ({ share, tone = '' }) =>
  html`<span class="meter ${tone}"><i style=${{ width: percent(share) }} /></span>`;

/** Links of which one is current; `items` has [label, link, is current]. */
export const Tabs = ({ label, kind = 'tabs', items }) => html`
  <nav class=${kind} aria-label=${label}>
    ${items.map(([text, link, current]) =>
      html`<a href=${link} aria-current=${current ? 'page' : null}>${text}</a>`)}
  </nav>`;

export const KeyLink = ({ bytes }) =>
  html`<a class="mono" href=${href('keys', { key: raw(bytes) })}>${bytes.text}</a>`;

export const LeaseLink = ({ id }) => html`<a class="mono" href=${href('leases', { id })}>${id}</a>`;

/** A key or prefix in which each level links to `link(prefix)`. */
export function Path({ bytes, separator = '/', link }) {
  const BYTES_MAX = 1024;
  const head = bytes.slice(0, BYTES_MAX);
  const levels = ancestors(head, separator).filter((level) => level !== bytes);
  const after = (i) => levels[i - 1]?.length ?? 0;
  return html`
    <span class="path mono">
      ${levels.map((level, i) => html`<a href=${link(level)}>${shown(level.slice(after(i)))}</a>`)}
      ${shown(head.slice(after(levels.length)))}${head !== bytes && '…'}
    </span>`;
}

/** Returns a ref for an element, and the width of that element. */
export function useWidth() {
  const ref = useRef();
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => setWidth(ref.current?.clientWidth ?? 0)));
    observer.observe(ref.current);
    setWidth(ref.current.clientWidth);
    return () => observer.disconnect();
  }, []);
  return [ref, width];
}

/** A handler for onSubmit that passes the fields of the form by name. */
export const submit = (handle) => (event) => {
  event.preventDefault();
  handle(Object.fromEntries(new FormData(event.target)));
};
