// The shell: header, navigation, and the view that the route names.
import { html, render, useEffect, useState } from '/lib/preact.js';
import { generation, post, readSession, session, token, visible } from '/api.js';
import { shown } from '/bytes.js';
import { cluster, followCluster, health } from '/cluster.js';
import { useDrafts } from '/drafts.js';
import { sentence } from '/format.js';
import { isRestricted, readRights, rights } from '/rights.js';
import { href, route } from '/route.js';
import { switchTheme } from '/theme.js';
import { Badge, Banner, Empty, IconButton, Loading, Manual, Tabs } from '/ui.js';
import { Access } from '/views/access.js';
import { Keys } from '/views/keys.js';
import { Leases } from '/views/leases.js';
import { Load } from '/views/load.js';
import { Login } from '/views/login.js';
import { Overview } from '/views/overview.js';
import { Space } from '/views/space.js';
import { Undo } from '/views/undo.js';
import { Writes, notice } from '/writes.js';

const VIEWS = [
  ['overview', 'Overview', Overview],
  ['keys', 'Keys', Keys],
  ['undo', 'Undo', Undo],
  ['space', 'Space', Space],
  ['load', 'Load', Load],
  ['leases', 'Leases', Leases],
  ['access', 'Access', Access],
];

const ROOT_VIEWS = ['space', 'load', 'access'];

function Health() {
  const state = cluster.use();
  const [tone, text] = health(state);
  return html`
    ${state.data?.clusterId && html`
      <span class="mono muted" title=${session.get().endpoints?.join(', ')}>
        cluster ${state.data.clusterId}
      </span>`}
    <a class="health ${tone}" href=${href('overview')}><i />${text}</a>`;
}

function Disconnected() {
  const { error } = cluster.use();
  return error && html`
    <${Banner} tone="bad">
      <p><strong>This page is out of date. </strong>${sentence(error.message)}</p>
    <//>`;
}

function NoLeader() {
  const { data, error } = cluster.use();
  const up = data?.members.filter((member) => member.up).length;
  if (error || !up || data.leader) return null;
  return html`
    <${Banner} tone="bad">
      <p>
        <strong>
          No leader: ${up} of ${data.members.length} members ${up === 1 ? 'answers' : 'answer'}.
        </strong>
        ${' '}Writes fail until a majority of the voters is connected.${' '}
        <${Manual} at="docs/operate/runbook.md#quoratenoleader" />
      </p>
    <//>`;
}

/** Leads back to the editors that this view does not show. */
function Unsaved({ view, params }) {
  const isShown = ({ key, prefix }) => view === 'keys' && params.key === key
    && (key ? !params.tab && !params.revision : (params.prefix ?? params.root ?? '') === prefix);
  return useDrafts().filter(({ place }) => !isShown(place)).map(({ place }) => html`
    <${Banner} tone="warn">
      <p>
        Not saved yet:${' '}
        <a href=${href('keys', place)}>${place.key ? shown(place.key.slice(0, 256)) : 'a new key'}</a>
      </p>
    <//>`);
}

function User({ user, onLogin }) {
  const [leaving, setLeaving] = useState(false);
  function logOut() {
    setLeaving(true);
    post('logout').then(session.set, readSession).then(() => setLeaving(false));
  }
  if (!user) return null;
  return html`
    <button class="plain user" title="Log in as another user" onClick=${onLogin}>${user}</button>
    <button class="plain" disabled=${leaving} onClick=${logOut}>Log out</button>`;
}

function Locked({ error }) {
  return error.code === 'token'
    ? html`
      <${Empty} title="This browser has no valid token">
        <p>Open the URL that <code>quorate console</code> printed when it started.</p>
      <//>`
    : html`
      <${Empty} title="The console does not answer">
        <p>${sentence(error.message)}</p>
        <button onClick=${readSession}>Try again</button>
      <//>`;
}

function App() {
  const { view, params } = route.use();
  const now = session.use();
  const [switching, setSwitching] = useState(false);
  const [, title, View] = VIEWS.find(([name]) => name === view) ?? VIEWS[0];
  const open = Boolean(now && !now.error);
  const seen = visible.use();
  useEffect(() => void readSession(), [token.use(), seen]);
  useEffect(() => (open && seen ? followCluster() : undefined), [open, seen]);
  useEffect(() => {
    const abort = new AbortController();
    if (open && !now.login) readRights(abort.signal);
    return () => abort.abort();
  }, [now, generation.use()]);
  rights.use();
  const offered = VIEWS.filter(([name]) => !isRestricted() || !ROOT_VIEWS.includes(name));
  useEffect(() => {
    document.title = `${title} · Quorate`;
    notice.set(null);
    setSwitching(false);
  }, [title]);

  function content() {
    if (!now) return html`<${Loading} />`;
    if (now.error) return html`<${Locked} error=${now.error} />`;
    if (now.login || switching) return html`<${Login} onClose=${() => setSwitching(false)} />`;
    // The key discards what another user was allowed to see.
    return html`
      <h1 class="unseen">${title}</h1>
      <${Unsaved} view=${view} params=${params} />
      <${View} key=${now.user} params=${params} />`;
  }

  return html`
    <button class="skip" onClick=${() => document.querySelector('main').focus()}>
      Skip to content
    </button>
    <header class="top">
      <span class="brand" title=${now?.version}>
        <img src="/icon.svg" alt="" />
        <span>Quorate</span>
      </span>
      ${open && html`
        <${Tabs} label="Views"
          items=${offered.map(([name, label]) => [label, href(name), label === title])} />`}
      <div class="tools">
        ${open && html`
          <${Health} />
          ${now.allowWrites
            ? html`<${Badge} tone="warn">Writes allowed<//>`
            : html`<span title="Start the console with --allow-writes to change anything">
                <${Badge}>Read-only<//>
              </span>`}
          <${User} user=${now.user} onLogin=${() => setSwitching(true)} />`}
        <${IconButton} name="theme" label="Switch between dark and light" onClick=${switchTheme} />
      </div>
    </header>
    <main tabindex="-1">${open && html`<${Disconnected} /><${NoLeader} />`}${content()}</main>
    <${Writes} />`;
}

render(html`<${App} />`, document.getElementById('app'));
