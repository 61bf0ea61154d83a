// The shell: header, navigation, and the view that the route names.
import { html, render, useEffect, useState } from '/lib/preact.js';
import { generation, post, readSession, session, token, visible } from '/api.js';
import { shown } from '/bytes.js';
import { cluster, followCluster, health } from '/cluster.js';
import { useDrafts } from '/drafts.js';
import { sentence } from '/format.js';
import { followRights, isRoot, rights } from '/rights.js';
import { href, route } from '/route.js';
import { switchTheme } from '/theme.js';
import { Badge, Banner, Card, Empty, IconButton, Loading, Manual, Note, Tabs } from '/ui.js';
import { Access } from '/views/access.js';
import { Keys } from '/views/keys.js';
import { Leases } from '/views/leases.js';
import { Load } from '/views/load.js';
import { Login } from '/views/login.js';
import { Overview } from '/views/overview.js';
import { Space } from '/views/space.js';
import { Undo } from '/views/undo.js';
import { Hidden } from '/views/value.js';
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

const ROOT_VIEWS = ['space', 'load', 'leases', 'access'];

function Health() {
  const state = cluster.use();
  const [tone, text] = health(state);
  return html`
    ${state.data?.clusterId && !session.get().login && html`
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

const User = ({ user, onLogin, onLogout }) => user && html`
  <button class="plain user" title="Log in as another user" onClick=${onLogin}>${user}</button>
  <button class="plain" onClick=${onLogout}>Log out</button>`;

const logOut = () => post('logout').then(session.set, (error) => {
  notice.set(`The logout has failed, so you may still be logged in. ${sentence(error.message)}`);
  return readSession();
});

/** Another console cannot save the text, and its token reloads the page. */
function Stranded({ draft }) {
  const [reveal, setReveal] = useState(false);
  return html`
    <${Card} title="Not saved: ${draft.key ?? shown(draft.place.key.slice(0, 256))}">
      <${Note}>Copy this text before you open the new URL.<//>
      ${draft.original?.isSecret && !reveal
        ? html`<${Hidden} isEdited onReveal=${() => setReveal(true)} />`
        : html`<pre class="value" tabindex="0">${draft.text}</pre>`}
    <//>`;
}

function Locked({ error, login }) {
  const drafts = useDrafts();
  return error.code === 'token'
    ? html`
      <${Empty} title="This browser has no valid token">
        <p>Open the URL that <code>quorate console</code> printed when it started.</p>
      <//>
      ${!login && drafts.map((draft) => html`<${Stranded} draft=${draft} />`)}`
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
  const [leaving, setLeaving] = useState(false);
  const [, title, View] = VIEWS.find(([name]) => name === view) ?? VIEWS[0];
  const open = Boolean(now && !now.error);
  const loggedIn = open && !now.login && !leaving;
  const seen = visible.use();
  useEffect(() => void readSession(), [token.use(), seen]);
  useEffect(() => (open && seen ? followCluster() : undefined), [open, seen]);
  const age = generation.use();
  useEffect(() => (loggedIn && seen ? followRights() : undefined), [now, loggedIn, seen, age]);
  rights.use();
  const offered = VIEWS.filter(([name]) => isRoot() || !ROOT_VIEWS.includes(name));
  useEffect(() => {
    document.title = `${title} · Quorate`;
    notice.set(null);
    setSwitching(false);
  }, [title]);

  function leave() {
    setLeaving(true);
    logOut().then(() => setLeaving(false));
  }

  function content() {
    if (!now || leaving) return html`<${Loading} />`;
    if (now.error) return html`<${Locked} ...${now} />`;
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
          <${User} user=${now.user} onLogin=${() => setSwitching(true)} onLogout=${leave} />`}
        <${IconButton} name="theme" label="Switch between dark and light" onClick=${switchTheme} />
      </div>
    </header>
    <main tabindex="-1">
      ${open && html`<${Disconnected} />`}${loggedIn && html`<${NoLeader} />`}${content()}
    </main>
    <${Writes} />`;
}

render(html`<${App} />`, document.getElementById('app'));
