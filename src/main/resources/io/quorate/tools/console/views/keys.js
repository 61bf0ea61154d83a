import { html, useEffect, useLayoutEffect, useRef } from '/lib/preact.js';
import { leaderless } from '/api.js';
import { shown, typed } from '/bytes.js';
import { go, href, hrefWith } from '/route.js';
import { Banner, submit } from '/ui.js';
import { Key } from '/views/key.js';
import { Prefix } from '/views/prefix.js';
import { Tree } from '/views/tree.js';

/** Whether the search field gets the focus as soon as it appears. */
let wantsSearch = false;

const NO_SELECTION = { prefix: null, page: null, point: null, only: null, since: null };

addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.target.closest('input, textarea, dialog')) return;
  event.preventDefault();
  const field = document.querySelector('.filter [name="search"]');
  wantsSearch = !field;
  if (field) field.select();
  else go(href('keys'));
});

function Filter({ root, separator, search, deleted }) {
  const field = useRef();
  useEffect(() => {
    if (wantsSearch) field.current.select();
    wantsSearch = false;
  }, []);
  // Before the fields are shown, or it could overwrite what the user has typed.
  useLayoutEffect(() => {
    const fields = field.current.form.elements;
    Object.entries({ root, separator, search }).forEach(([name, bytes]) => {
      fields[name].value = shown(bytes);
    });
  }, [root, separator, search]);

  const apply = (fields) => go(hrefWith({
    // Another root replaces what was selected under the former one.
    ...(typed(fields.root) !== root && NO_SELECTION),
    search: typed(fields.search) || null,
    root: typed(fields.root) || null,
    separator: fields.separator === '/' ? null : typed(fields.separator) || null,
  }));
  return html`
    <form class="filter" role="search" autocomplete="off" spellcheck=${false}
      onSubmit=${submit(apply)}>
      <input ref=${field} name="search" type="search" aria-label="Search keys"
        placeholder="Part of a key (press /)"
        onInput=${(event) => event.target.value || event.target.form.requestSubmit()} />
      <button>Search</button>
      <input name="root" aria-label="Only under the prefix" placeholder="Only under a prefix" />
      <input name="separator" aria-label="Separator" title="What separates the levels" />
      <label class="check">
        <input type="checkbox" checked=${deleted}
          onChange=${() => go(hrefWith({ deleted: deleted ? null : '1', page: null }))} />
        Show deleted keys
      </label>
    </form>`;
}

export function Keys({ params }) {
  const { key, root = '', search = '' } = params;
  const separator = params.separator || '/';
  const prefix = params.prefix ?? root;
  const link = (target) =>
    href('keys', {
      ...target, root: params.root, search: params.search, separator: params.separator,
      deleted: params.deleted,
    });
  const filter = { root, separator, search, deleted: Boolean(params.deleted) };
  const staleFrom = leaderless.use()?.from;
  return html`
    ${staleFrom && html`
      <${Banner} tone="warn">
        <p>
          <strong>Possibly stale. </strong>
          These are the keys of ${staleFrom}, which may lack the latest writes.
        </p>
      <//>`}
    <div class="split">
      <section class="card" aria-label="Browse">
        <${Filter} ...${filter} />
        <${Tree} key=${JSON.stringify(filter)} ...${filter}
          selected=${key ? { kind: 'key', bytes: key } : { kind: 'prefix', bytes: prefix }}
          onSelect=${(row) =>
            go(link({ [row.kind]: row.bytes, tab: row.deleted ? 'history' : null }))} />
      </section>
      <section class="card detail" aria-label="Selection">
        ${key
          ? html`<${Key} key=${key} bytes=${key} params=${params} separator=${separator}
            link=${link} />`
          : html`<${Prefix} key=${prefix} prefix=${prefix} params=${params} separator=${separator}
            link=${link} />`}
      </section>
    </div>`;
}
