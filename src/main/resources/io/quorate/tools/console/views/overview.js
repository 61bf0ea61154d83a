import { html } from '/lib/preact.js';
import { session } from '/api.js';
import { QUOTA_SHARE_MAX, cluster, fullest, health, isDown, nameOf, quotaShare } from '/cluster.js';
import { clock, count, millis, rate, sentence, size } from '/format.js';
import { isRestricted, mayMaintain } from '/rights.js';
import { href } from '/route.js';
import { Badge, Banner, Card, Empty, Loading, Manual, Meter, Note, Stat, Table } from '/ui.js';
import { Plot, Swatch } from '/views/plot.js';
import { UndoCard } from '/views/undo.js';
import { ask } from '/writes.js';

// With `extensive`, a plot is shown only if the members' --metrics is or is not that.
const PLOTS = [
  { title: 'Reads', unit: 'per second', field: 'reads', format: rate },
  { title: 'Writes', unit: 'per second', field: 'writes', format: rate },
  { title: 'Read latency', unit: 'p99', field: 'readMillis', format: millis, extensive: true },
  { title: 'Write latency', unit: 'p99', field: 'writeMillis', format: millis, extensive: true },
  { title: 'Proposals', unit: 'per second', field: 'proposals', format: rate, extensive: false },
  { title: 'Sent to clients', unit: 'per second', field: 'sentBytes', format: size },
  { title: 'Log sync', unit: 'p99', field: 'fsyncMillis', format: millis },
  { title: 'Store commit', unit: 'p99', field: 'commitMillis', format: millis },
  { title: 'Database', unit: 'in use', field: 'dbBytes', format: size, extensive: false },
  { title: 'Heap', unit: 'in use', field: 'heapBytes', format: size },
];

/** The revisions that a compaction keeps unless the operator says otherwise. */
const KEPT_REVISIONS = 10000n;

const compact = (revision) => ask({
  title: 'Compact the history?',
  text: html`
    <p>
      This removes every version that was superseded before the revision from the store. Only the
      ${' '}undo history of Quorate keeps them, by default for a day.
    </p>
    <p>
      A backup that has not reached the revision must start again with a full copy, and cannot
      ${' '}restore the time in between. Watchers that are further behind must list again.
    </p>
    <label>
      Revision
      <input name="revision" required pattern="[1-9][0-9]*"
        defaultValue=${revision > KEPT_REVISIONS ? String(revision - KEPT_REVISIONS) : ''} />
    </label>
    <small>
      The cluster is at revision ${String(revision)}.
      ${revision > KEPT_REVISIONS && ` The proposal keeps the last ${count(KEPT_REVISIONS)}.`}
    </small>`,
  action: 'Compact', danger: true, path: 'compact',
});

const defragment = ({ id }) => ask({
  title: `Defragment ${nameOf(id)}?`,
  text: html`<p>The member rewrites its database to release unused space. This may take minutes,
    during which its clients may have to wait.</p>
    <p>Compacted values can no longer be undone afterwards, except for encrypted values and
    Kubernetes objects other than Secrets.</p>`,
  action: 'Defragment', path: 'defragment', body: { member: id },
});

const moveLeader = ({ id }) => ask({
  title: `Make ${nameOf(id)} the leader?`,
  text: html`<p>Writes pause briefly while the leader hands over.</p>`,
  action: 'Move the leader', path: 'move-leader', body: { member: id },
});

const disarm = ({ member, type }) => ask({
  title: `Disarm ${type} of ${nameOf(member)}?`,
  text: html`<p>Remove the cause first, or the member raises the alarm again.</p>`,
  action: 'Disarm', danger: true, path: 'disarm', body: { member, type },
});

const NoSpace = ({ isEtcd }) => html`
  Puts and new leases fail. <a href=${href('space')}>See what fills the store</a>, then${' '}
  ${isEtcd
    ? 'delete, compact, defragment and disarm. '
    : html`compact, delete or raise the quota. If the quota is not full, free disk space. The alarm
        ${' '}ends by itself a minute after there is room.${' '}
        <${Manual} at="docs/operate/runbook.md#quoratequotafull" />`}`;

/** The member of the alarm with which a migration stops writes. */
const FENCE = '66656e6365';

const Fence = () => html`
  <${Banner} tone="warn">
    <p>
      <strong>A migration has fenced this cluster. </strong>Point the clients to the new one.${' '}
      <${Manual} at="docs/operate/migration.md#live-migration" />
    </p>
  <//>`;

const Alarm = ({ alarm, isEtcd, hasLeader }) => html`
  <${Banner} tone="bad">
    <p>
      <strong>${nameOf(alarm.member)} has raised ${alarm.type}. </strong>
      ${alarm.type === 'NOSPACE'
        ? html`<${NoSpace} isEtcd=${isEtcd} />`
        : html`Its data may differ from that of the other members.${' '}
            <${Manual} at="docs/operate/runbook.md#quoratecorruption" />`}
    </p>
    ${mayMaintain() && hasLeader && html`<button onClick=${() => disarm(alarm)}>Disarm</button>`}
  <//>`;

function Summary({ data }) {
  const up = data.members.filter((member) => member.up);
  const leader = up.find((member) => member.id === data.leader);
  const full = fullest(data);
  const total = (field) => {
    const known = up.map((member) => member.series[field].at(-1)).filter((value) => value != null);
    return rate(known.length ? known.reduce((a, b) => a + b) : null);
  };
  return html`
    <dl class="card stats">
      <${Stat} label="Cluster" hint=${data.clusterId}>${health(cluster.get())[1]}<//>
      <${Stat} label="Leader" hint=${leader && `term ${leader.term}`}>
        ${data.leader ? nameOf(data.leader) : 'None'}
      <//>
      <${Stat} label="Revision">${data.revision ?? '–'}<//>
      <${Stat} label="Quota used" hint=${full?.quota && `of ${size(full.quota)} on ${full.name}`}>
        ${size(full?.counted)}
      <//>
      <${Stat} label="Reads" hint="per second">${total('reads')}<//>
      <${Stat} label="Writes" hint="per second">${total('writes')}<//>
    </dl>`;
}

function Quota({ member }) {
  const { counted, quota, dbSize, dbSizeInUse, product } = member;
  const share = quotaShare(member);
  return html`
    <td class="gauge">
      ${size(counted)}
      ${quota && html`
        <span class="muted"> of ${size(quota)}</span>
        <${Meter} share=${share} tone=${share > QUOTA_SHARE_MAX ? 'bad' : ''} />`}
      <small>${product === 'etcd' ? `${size(dbSizeInUse)} in use` : `${size(dbSize)} file`}</small>
    </td>`;
}

const Status = ({ member }) => html`
  <td>
    <${Badge} tone=${member.role === 'leader' ? 'accent' : ''}>${member.role}<//>
    ${member.alarms.map((alarm) => html` <${Badge} tone="bad">${alarm}<//>`)}
    ${member.errors.map((text) => html`<small class="bad">${text}</small>`)}
  </td>
  <td class="number" title="Entries applied fewer than the most advanced member">
    ${count(member.lag)}
  </td>
  <${Quota} member=${member} />
  <td class="nowrap">
    ${size(member.heapUsed)}${member.heapMax && ` of ${size(member.heapMax)}`}
    <small>${member.resident && `${size(member.resident)} resident`}</small>
  </td>
  <td class="nowrap">
    ${member.product === 'quorate'
      ? html`Quorate ${member.productVersion}<small>etcd API ${member.version}</small>`
      : `${member.product ?? ''} ${member.version}`}
  </td>`;

const Member = ({ member, index, hasLeader }) => html`
  <tr>
    <th scope="row" class="nowrap">
      <${Swatch} index=${index} /><b>${member.name || 'not started'}</b>
      <small class="mono">${member.id}</small>
    </th>
    <td class="mono nowrap muted">${member.clientUrls.map((url) => html`<div>${url}</div>`)}</td>
    ${member.up
      ? html`<${Status} member=${member} />`
      : html`
        <td>
          ${isDown(member) ? html`<${Badge} tone="bad">down<//>` : html`<${Badge}>unknown<//>`}
        </td>
        <td colspan="4" class="muted">${member.reason}</td>`}
    ${mayMaintain() && html`
      <td class="actions">
        ${hasLeader && member.up && member.role === 'follower'
          && html`<button onClick=${() => moveLeader(member)}>Make leader</button>`}
        ${member.up && html`<button onClick=${() => defragment(member)}>Defragment</button>`}
      </td>`}
  </tr>`;

function Members({ data }) {
  const columns = ['Member', 'Client URL', 'Role', '>Lag', 'Quota', 'Heap', 'Version'];
  const aside = mayMaintain() && data.leader && data.revision
    && html`<button onClick=${() => compact(BigInt(data.revision))}>Compact</button>`;
  return html`
    <${Card} title="Members" aside=${aside}>
      <${Table} columns=${mayMaintain() ? [...columns, '>Actions'] : columns}>
        ${data.members.map((member, i) =>
          html`<${Member} key=${member.id} member=${member} index=${i}
            hasLeader=${Boolean(data.leader)} />`)}
      <//>
      ${data.members.filter((member) => member.up && member.metricsReason).map((member) =>
        html`<${Note}>No metrics from ${member.name}: ${member.metricsReason}<//>`)}
    <//>`;
}

const Finding = ({ finding: { name, problem, evidence, remedy, manual } }) => html`
  <div class="finding">
    <h3>
      <${Badge} tone=${problem ? 'bad' : ''}>${problem ? 'problem' : 'advice'}<//> ${name}
    </h3>
    ${evidence.map((line) => html`<p>${line}</p>`)}
    <p class="muted">${remedy} <${Manual} at=${manual} /></p>
  </div>`;

function Checkup({ checkup: { time, findings, unchecked, error } = {} }) {
  const aside = html`
    <small><code>quorate ctl doctor</code>${time && ` at ${clock(time)}`}</small>`;
  return html`
    <${Card} title="Findings" aside=${aside}>
      ${findings?.map((finding) => html`<${Finding} finding=${finding} />`)}
      <${Note}>
        ${findings?.length === 0 && 'No problem found. '}
        ${unchecked?.map((line) => `Not checked: ${line}. `)}
        ${!findings && (error ? sentence(error.message) : 'Checking…')}
      <//>
    <//>`;
}

function Plots({ data }) {
  const marks = data.leaderChanges.map((change) => change.time / 1000);
  const extensive = data.members.some((member) => member.callLatencies);
  return html`
    <div class="plots">
      ${PLOTS.filter((plot) => plot.extensive !== !extensive).map((plot) =>
        html`<${Plot} key=${plot.field} ...${plot} members=${data.members} marks=${marks} />`)}
    </div>
    ${!extensive && data.members.some((member) => member.product) && html`
      <small>
        Members report the latencies of calls only with <code>--metrics=extensive</code>.
      </small>`}`;
}

const LeaderChanges = ({ changes }) => html`
  <${Card} title="Changes of leader">
    ${changes.length
      ? html`
        <${Table} columns=${['Time', '>Term', 'From', 'To']}>
          ${changes.map((change) => html`
            <tr>
              <td>${clock(change.time)}</td>
              <td class="number">${change.term}</td>
              <td>${change.from ? nameOf(change.from) : 'no leader'}</td>
              <td>${change.to ? nameOf(change.to) : 'no leader'}</td>
            </tr>`)}
        <//>`
      : html`<${Note}>None since the console started.<//>`}
  <//>`;

export function Overview() {
  const { data, error } = cluster.use();
  if (!data) return !error && html`<${Loading} />`;
  if (!data.members.length) {
    return html`
      <${Empty} title="No member has answered yet">
        <p>${data.problem && sentence(data.problem.message)}</p>
        <p>
          The console keeps trying <span class="mono">${session.get().endpoints.join(', ')}</span>.
        </p>
      <//>`;
  }
  const isEtcd = data.members.some((member) => member.product === 'etcd');
  return html`
    ${data.problem && html`
      <${Banner} tone="warn">
        <p>
          <strong>The list of members may be out of date. </strong>${sentence(data.problem.message)}
        </p>
      <//>`}
    ${data.alarms.map((alarm) => html`
      <${alarm.member === FENCE ? Fence : Alarm} alarm=${alarm} isEtcd=${isEtcd}
        hasLeader=${Boolean(data.leader)} />`)}
    <${Summary} data=${data} />
    <${Members} data=${data} />
    <${Checkup} checkup=${data.checkup} />
    <${Plots} data=${data} />
    ${!isEtcd && data.leader && !isRestricted() && html`<${UndoCard} />`}
    <${LeaderChanges} changes=${data.leaderChanges} />`;
}
