// A page without a run in it shows the history of the cluster that served it. The server records
// every step, and answers a request for newer ones as soon as there are any.
'use strict';

const redrawPause = 100,
  retryPause = 2000; // milliseconds
const stepsKept = 50000; // then the page starts again from what the server still has

const rest = ms => new Promise(done => setTimeout(done, ms));

// Names a step after the client's message in it, or else after its first change.
function namedStep(step) {
  const isClient = lane => lane?.startsWith('client:');
  const message = step.timeline.find(it => isClient(it.lane) || isClient(it.to));
  if (!message) {
    const first = step.timeline.find(it => it.label || it.text);
    return {...step, actor: '', verb: first?.label ?? first?.text ?? 'Cluster update'};
  }
  const isRequest = message.kind === 'request',
    client = isRequest ? message.lane : message.to;
  const response = step.timeline.find(it => it.to === client && it.label === message.label);
  return {
    ...step,
    actor: Fencepost.sequence.parseLane(client).name,
    verb: message.label,
    arguments: isRequest ? message.text : 'response',
    conditions: step.timeline.filter(it => it.fate).map(it => `${it.label} ${it.kind} ${it.fate}`),
    outcome: response?.error,
    result: response && !response.fate && resultOf(response),
  };
}

const resultOf = ({label, text = ''}) =>
  text
    .replace(/^NONE$/, 'no error')
    .replace(/^NONE /, label === 'Fetch' ? 'raw response, before the client filters it: ' : '');

// A redraw between the press and the release of a button would lose the click.
let released = Promise.resolve();
addEventListener('pointerdown', () => {
  released = new Promise(done => {
    for (const name of ['pointerup', 'pointercancel', 'contextmenu', 'blur'])
      addEventListener(name, () => setTimeout(done), {once: true});
  });
});

let clusterStart; // of the cluster whose steps are shown
let restartNote = '';

async function ask(path) {
  const response = await fetch(`${location.origin}/v1/${path}`);
  if (response.status === 408) return {};
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}

// Returns the number of the newest step that the page has now.
async function showStepsAfter(number) {
  const {base, steps, cluster_started_ms} = await ask(`timeline?after=${number}&timeout_ms=5000`);
  // A restarted cluster can have just as many steps, and so nothing newer.
  if (!steps)
    return (await ask(`timeline?after=${number - 1}`)).cluster_started_ms === clusterStart ? number : 0;
  if (cluster_started_ms !== (clusterStart ?? cluster_started_ms)) {
    if (!base) return 0;
    restartNote = `The cluster restarted at ${new Date().toLocaleTimeString()}, and its earlier steps are gone. `;
    history.replaceState(null, '', '#');
  }
  clusterStart = cluster_started_ms;
  await released;
  if (base) {
    const question =
      restartNote +
      `Connect clients to ${(await ask('addresses')).bootstrap_servers}. Each request is a step. ` +
      (steps[0].step > 1
        ? `Steps before ${steps[0].step} are no longer kept.`
        : 'Go back to any of them.');
    mountPage(
      [
        {file: '', title: 'Live cluster', question, look: [], variant: '', where: '', base},
        ...steps.map(namedStep),
      ],
      {isLive: true, predict: false},
    );
  } else {
    viewer.append(steps.map(namedStep));
  }
  return !base && viewer.view.rows.length > stepsKept ? 0 : (steps.at(-1)?.step ?? number);
}

async function follow() {
  for (let number = 0; ; await rest(redrawPause)) {
    try {
      number = await showStepsAfter(number);
      byId('alert').textContent = '';
    } catch (error) {
      byId('alert').textContent = `The cluster does not respond (${error.message}). Trying again.`;
      number = 0;
      await rest(retryPause);
    }
  }
}

if (objects.length === 0) follow();
