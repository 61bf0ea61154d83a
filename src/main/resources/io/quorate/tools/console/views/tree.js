// The lazy tree of keys, which also lists the matches of a search. It follows the tree pattern of
// WAI-ARIA, with flat rows that state their level.
import { html, useEffect, useRef, useState } from '/lib/preact.js';
import { beginRead, freshness, generation, get, pulse } from '/api.js';
import { ancestors, b64, raw } from '/bytes.js';
import { count, plural, size } from '/format.js';
import { href } from '/route.js';
import { Empty, Failure, Icon, Loading, Note, Outdated } from '/ui.js';

/** A page may be empty although more follow. So many are read before the user is asked. */
const EMPTY_PAGES_MAX = 20;
const TYPING_MILLIS = 700;

function entry(child) {
  const bytes = raw(child.prefix ?? child.key);
  const kind = child.prefix ? 'prefix' : 'key';
  // A match has no name, and a key that equals its prefix has an empty one.
  const name = child.name || child.key.text;
  return { id: kind + bytes, kind, bytes, name, size: child.size, deleted: child.deleted };
}

/** Appends pages to a level until it has `wanted` entries. */
async function extend(level, wanted, readPage) {
  let { entries, next, scanned, revision } = level;
  for (let empty = 0; empty < EMPTY_PAGES_MAX; ) {
    const page = await readPage(next);
    const found = (page.children ?? page.keys).map(entry);
    entries = entries.concat(found);
    scanned += Number(page.scanned ?? 0);
    next = page.next;
    revision ??= page.revision;
    empty += found.length ? 0 : 1;
    if (!next || entries.length >= wanted) break;
  }
  return { entries, next, scanned, revision };
}

/** Whether `child` would be on a page of the level that is not loaded. */
const isBeyond = (level, child) =>
  Boolean(child && level?.next && child > (level.entries.at(-1)?.bytes ?? ''));

/** Returns the levels by prefix, and functions that read one anew and that read more of it. */
function useLevels({ separator, search, deleted }, childOf) {
  const NONE = { entries: [], scanned: 0 };
  const levels = useRef(new Map()).current;
  const [, rendered] = useState();
  const abort = useRef(new AbortController()).current;
  useEffect(() => () => abort.abort(), []);

  async function read(prefix, start, wanted) {
    const readPage = (from) => get(search ? 'search' : 'tree', {
      prefix: b64(prefix), from, deleted,
      ...(search ? { part: b64(search) } : { separator: b64(separator) }),
    }, abort.signal);
    const sought = childOf(prefix);
    const when = { age: generation.get(), pulse: pulse.get(), sought };
    const stamp = beginRead();
    const pending = { ...(levels.get(prefix) ?? NONE), loading: true, ...when };
    levels.set(prefix, pending);
    rendered({});
    const level = await extend(start, wanted, readPage).catch((error) => ({ ...start, error }));
    const far = isBeyond(level, sought) && await readPage(b64(sought)).then(
      (page) => page.children.map(entry).find((each) => each.bytes === sought), () => null);
    if (levels.get(prefix) !== pending) return;
    levels.set(prefix, { ...level, ...when, far, stamp: stamp(level.revision, level.error) });
    rendered({});
  }

  const length = (prefix) => levels.get(prefix)?.entries.length ?? 0;
  return [
    levels,
    (prefix) => read(prefix, NONE, Math.max(1, length(prefix))),
    (prefix) => read(prefix, levels.get(prefix), length(prefix) + 1),
  ];
}

/**
 * The visible rows below a prefix. One row stands for what is not loaded, and only the entry
 * that leads to the selection can follow it.
 */
function rowsOf(prefix, depth, levels, isOpen) {
  const level = levels.get(prefix) ?? { entries: [], loading: true };
  const branch = (each, position) => {
    const open = each.kind === 'prefix' ? isOpen(each.bytes, level) : null;
    const row = { ...each, depth, parent: prefix, open, position };
    row.siblings = level.next ? -1 : level.entries.length;
    return open ? [row, ...rowsOf(each.bytes, depth + 1, levels, isOpen)] : [row];
  };
  const rows = level.entries.flatMap((each, i) => branch(each, i + 1));
  if (level.next || level.error || (level.loading && !level.stamp)) {
    const failed = level.error && `Try again: ${level.error.message}`;
    const name = level.loading && !level.stamp ? 'Loading…' : failed || 'Show more';
    rows.push({ id: `more${prefix}`, kind: 'more', name, depth, parent: prefix, level });
  }
  return level.far ? rows.concat(branch(level.far)) : rows;
}

const Row = ({ row, selected, focusable, onClick, onFocus }) => html`
  <div role="treeitem" class=${row.kind} tabindex=${focusable ? 0 : -1} title=${row.name}
      style=${{ '--depth': row.depth }} aria-level=${row.depth + 1} aria-expanded=${row.open}
      aria-posinset=${row.position} aria-setsize=${row.siblings} aria-selected=${selected}
      aria-label=${row.name} onClick=${onClick} onFocus=${onFocus}>
    ${row.kind === 'prefix' ? html`<${Icon} name="chevron" />` : html`<i class="icon" />`}
    <span class="name">${row.deleted ? html`<del>${row.name}</del>` : row.name}</span>
    ${row.size != null && html`<small>${row.deleted ? 'deleted' : size(row.size)}</small>`}
  </div>`;

/** Returns a function of rows, position and typed character that finds the next such row. */
function useTypeAhead() {
  const typing = useRef({ text: '', time: 0 }).current;
  return (rows, at, event) => {
    const continued = event.timeStamp - typing.time < TYPING_MILLIS;
    typing.text = (continued ? typing.text : '') + event.key.toLowerCase();
    typing.time = event.timeStamp;
    const fits = (row) => row.name.toLowerCase().startsWith(typing.text);
    const later = rows.findIndex((row, i) => i >= at + (continued ? 0 : 1) && fits(row));
    return later >= 0 ? later : rows.findIndex(fits);
  };
}

function Rows({ rows, label, selected, onActivate, setOpen }) {
  const list = useRef();
  const [active, setActive] = useState(null);
  const typeAhead = useTypeAhead();
  const indexOf = (id) => rows.findIndex((row) => row.id === id);
  const at = [indexOf(active), indexOf(selected), 0].find((index) => index >= 0);
  const focus = (index) => list.current?.children[index]?.focus();

  useEffect(() => {
    // Only the list scrolls, since the page would on a narrow screen.
    const row = list.current.children[indexOf(selected)];
    const { scrollTop, clientHeight } = list.current;
    if (row && (row.offsetTop < scrollTop || row.offsetTop > scrollTop + clientHeight - 20)) {
      list.current.scrollTop = row.offsetTop - clientHeight / 2;
    }
  }, [selected, indexOf(selected) >= 0]);

  async function activate(index) {
    await onActivate(rows[index]);
    if (rows[index].kind === 'more') {
      requestAnimationFrame(() => document.activeElement.contains(list.current) && focus(index));
    }
  }

  function onKeyDown(event) {
    const row = rows[at];
    const action = {
      ArrowDown: () => focus(at + 1),
      ArrowUp: () => focus(at - 1),
      ArrowRight: () => (row.open ? focus(at + 1) : row.open === false && setOpen(row.bytes, true)),
      ArrowLeft: () =>
        (row.open ? setOpen(row.bytes, false) : focus(indexOf(`prefix${row.parent}`))),
      Home: () => focus(0),
      End: () => focus(rows.length - 1),
      Enter: () => activate(at),
      ' ': () => activate(at),
    }[event.key] ?? (/^[^/]$/.test(event.key) && (() => focus(typeAhead(rows, at, event))));
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  }

  return html`
    <div class="tree" role="tree" aria-label=${label} ref=${list} onKeyDown=${onKeyDown}>
      ${rows.map((row, i) => html`
        <${Row} key=${row.id} row=${row} selected=${row.id === selected} focusable=${i === at}
          onClick=${() => activate(i)} onFocus=${() => setActive(row.id)} />`)}
    </div>`;
}

const readable = ({ scope, key }) => (scope === 'prefix' || scope === 'key')
  && href('keys', { [scope === 'key' ? 'key' : 'root']: raw(key) });

/** `selected` is {kind, bytes}. A change of the other properties needs a new component. */
export function Tree({ root, separator, search, deleted, selected, onSelect }) {
  const childOf = (prefix) => !search && selected?.bytes.startsWith(prefix)
    && (ancestors(selected.bytes, separator, prefix.length)[0] ?? selected.bytes);
  const [levels, readAnew, readMore] = useLevels({ separator, search, deleted }, childOf);
  const [chosen, setChosen] = useState(new Map());
  const clicked = useRef();
  const selectedId = selected && selected.kind + selected.bytes;
  const setOpen = (prefix, open) => setChosen((old) => new Map(old).set(prefix, open));
  // An only child of the root, such as "/", opens by itself.
  const isOpen = (prefix, level) => chosen.get(prefix)
    ?? (level.entries.length === 1 && !level.next
      && ancestors(prefix, separator, root.length).length < 3);
  const rows = rowsOf(root, 0, levels, isOpen);
  const age = generation.use();
  const beat = pulse.use();
  const needed = [root, ...rows.filter((row) => row.open).map((row) => row.bytes)];
  const stateOf = (level) =>
    level?.stamp && !level.loading && freshness(level.stamp, search ? 'scan' : 'follow');
  const isOld = (level) => level?.age !== age || (level.pulse !== beat && stateOf(level) === 'due');

  useEffect(() => {
    if (!selected?.bytes.startsWith(root) || selectedId === clicked.current) return;
    ancestors(selected.bytes, separator, root.length).forEach((prefix) => setOpen(prefix, true));
  }, [selectedId]);
  useEffect(() => {
    const lacks = (level, child) => isBeyond(level, child) && level.sought !== child;
    needed
      .filter((prefix) => isOld(levels.get(prefix)) || lacks(levels.get(prefix), childOf(prefix)))
      .forEach(readAnew);
  });

  function onActivate(row) {
    if (row.kind === 'more') return readMore(row.parent);
    if (row.kind === 'prefix') setOpen(row.bytes, !row.open);
    clicked.current = row.id;
    return onSelect(row);
  }

  const top = levels.get(root);
  if (!top?.stamp) return html`<${Loading} />`;
  if (top.error && !top.entries.length) {
    return html`<${Failure} error=${top.error} readable=${readable} />`;
  }
  return html`
    ${needed.some((prefix) => stateOf(levels.get(prefix)) === 'outdated') && html`<${Outdated} />`}
    ${rows.length
      ? html`<${Rows} rows=${rows} label=${search ? 'Matches' : 'Keys'} selected=${selectedId}
          onActivate=${onActivate} setOpen=${setOpen} />`
      : html`<${Empty} title=${search ? 'No key matches' : 'No keys'} />`}
    ${search && html`
      <${Note}>
        ${count(top.entries.length)} found in ${top.next && 'the first '}${plural(top.scanned, 'key')}
      <//>`}`;
}
