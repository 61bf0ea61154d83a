import { html, useRef } from '/lib/preact.js';
import { generation, reload, useGet } from '/api.js';
import { ancestors, b64, raw, shown } from '/bytes.js';
import { nameOf } from '/cluster.js';
import { count, millis, plural, seconds, size } from '/format.js';
import { href, hrefWith } from '/route.js';
import {
  Banner, Card, Empty, KeyLink, Loaded, Manual, Meter, Note, Path, Stat, Table, Tabs,
} from '/ui.js';
import { Treemap } from '/views/treemap.js';

const HUES = [255, 185, 75, 305, 150, 20, 220, 110];
const LARGEST_MAX = 20;
const HINTS = {
  unsupported:
    'Only Quorate adds up the space by prefix. On etcd, a client would have to read every value.',
  denied: 'The space by prefix reveals the names of keys, so it needs the role root.',
};

const weightOf = (usage) => Number(usage.liveBytes) + Number(usage.historyBytes);

/** A tile leaves out the levels that all groups share, such as /registry/. */
function labelled(groups, { prefix = '', separator }) {
  const names = groups.filter((group) => group.link && raw(group.usage.prefix) !== prefix)
    .map((group) => group.name);
  const shared = ancestors(names[0] ?? '', shown(separator || '/'), 1)
    .findLast((level) => names.every((name) => name.startsWith(level) && name !== level));
  const label = (name) => (shared && name.startsWith(shared) ? name.slice(shared.length) : name);
  return groups.map((group) => ({ ...group, label: label(group.name) }));
}

function groupsOf({ prefixes, other }, { prefix = '', separator }) {
  const group = (usage, name, link, hue) => ({
    usage, name, link, hue,
    weight: weightOf(usage),
    hatched: usage.historyBytes / weightOf(usage),
    detail: `${size(weightOf(usage))} · ${plural(usage.keys, 'key')}`,
  });
  const groups = prefixes.map((usage, i) => {
    const bytes = raw(usage.prefix);
    const hue = HUES[i % HUES.length];
    return bytes === prefix
      ? group(usage, 'keys at this level', href('keys', { prefix, separator }), hue)
      : group(usage, shown(bytes.slice(prefix.length, prefix.length + 256)),
        hrefWith({ prefix: bytes }), hue);
  });
  return weightOf(other) ? [...groups, group(other, 'all others')] : groups;
}

const Prefixes = ({ groups, total }) => html`
  <${Card} title="Prefixes">
    <${Table} columns=${['Prefix', 'Share', '>Keys', '>Live', '>History']}>
      ${groups.map(({ name, link, usage, weight }) => html`
        <tr>
          <td class="mono clip"><a href=${link} title=${name}>${name}</a></td>
          <td class="share">
            <${Meter} share=${weight / total} />${Math.round((100 * weight) / total)}%
          </td>
          <td class="number">${count(usage.keys)}</td>
          <td class="number">${size(usage.liveBytes)}</td>
          <td class="number">${size(usage.historyBytes)}</td>
        </tr>`)}
    <//>
  <//>`;

const Largest = ({ keys }) => html`
  <${Card} title="Largest keys">
    <${Table} columns=${['Key', '>Version', '>Size']}>
      ${keys.slice(0, LARGEST_MAX).map((key) => html`
        <tr>
          <td class="clip" title=${key.key.text}><${KeyLink} bytes=${key.key} /></td>
          <td class="number">${count(key.version)}</td>
          <td class="number">${size(key.size)}</td>
        </tr>`)}
    <//>
  <//>`;

function fateOf({ closed, closesInSeconds }) {
  if (closed) return 'New ones are refused until some are deleted and compacted.';
  return closesInSeconds < 0
    ? 'New ones will be refused if the store reaches its quota.'
    : `At their present growth, new ones will be refused in ${seconds(closesInSeconds)}.`;
}

const Flood = ({ flood }) => html`
  <${Banner} tone=${flood.closed ? 'bad' : 'warn'}>
    <p>
      <strong>${flood.resource} take ${size(flood.size)}, which is most of the store. </strong>
      ${fateOf(flood)}${' '}
      <${Manual} at="docs/operate/runbook.md#quorateresourceclosed" />
    </p>
  <//>`;

function Usage({ usage, params }) {
  const total = weightOf(usage.total);
  if (!total) return html`<${Empty} title="Nothing is stored here" />`;
  const groups = groupsOf(usage, params);
  const legend = html`<span class="legend"><i /> live <i class="hatched" /> history</span>`;
  return html`
    ${usage.flood && html`<${Flood} flood=${usage.flood} />`}
    <dl class="card stats">
      <${Stat} label="Keys" hint="at revision ${usage.revision}">${count(usage.total.keys)}<//>
      <${Stat} label="Live" hint="current keys and values">${size(usage.total.liveBytes)}<//>
      <${Stat} label="History" hint="a compaction frees it">${size(usage.total.historyBytes)}<//>
      <${Stat} label="Age when loaded"
        hint="${nameOf(usage.member)} scanned for ${millis(usage.scanMillis)}">
        ${seconds(usage.ageMillis / 1000)}
      <//>
    </dl>
    <${Card} title="Space by prefix" aside=${legend}>
      <${Treemap} items=${labelled(groups, params)} />
      <${Note}>Sizes are those of keys and values before compression.<//>
    <//>
    <div class="pair">
      <${Prefixes} groups=${groups} total=${total} />
      <${Largest} keys=${usage.largest} />
    </div>`;
}

function Scan({ params }) {
  const { prefix = '', separator, depth } = params;
  // A member may answer with a recent scan, but not after a reload.
  const fresh = generation.use() !== useRef(generation.get()).current;
  const result = useGet('usage',
    { prefix: b64(prefix), separator: separator && b64(separator), depth, fresh },
    { mode: 'scan' });
  return html`
    <${Loaded} result=${result} hints=${HINTS}
      waiting="Adding up the keys. A large store takes a while…">
      ${(usage) => html`<${Usage} usage=${usage} params=${params} />`}
    <//>`;
}

export function Space({ params }) {
  const { prefix = '', separator } = params;
  // The first level alone is often a single prefix, such as /registry/.
  const depth = ['1', '2', '3'].includes(params.depth) ? params.depth : prefix ? '1' : '2';
  const depths = ['1', '2', '3'].map((each) => [each, hrefWith({ depth: each }), each === depth]);
  return html`
    <div class="bar page">
      <h2>
        ${prefix
          ? html`<a href=${hrefWith({ prefix: null })}>All keys</a><span class="muted"> › </span>
              <${Path} bytes=${prefix} separator=${separator || '/'}
                link=${(at) => hrefWith({ prefix: at })} />`
          : 'All keys'}
      </h2>
      <div class="actions">
        <span class="muted">Levels</span>
        <${Tabs} kind="choice" label="Levels" items=${depths} />
        <a class="button" href=${href('keys', { prefix, separator })}>Browse</a>
        <button onClick=${reload}>Scan again</button>
      </div>
    </div>
    <${Scan} key=${hrefWith({})} params=${{ ...params, depth }} />`;
}
