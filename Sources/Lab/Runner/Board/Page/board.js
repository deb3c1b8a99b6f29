// The board's entry point: it receives the server's events, and hands them to the parts of the page.
//
//   state    the members, the active faults and the tiles, four times a second (LiveBoard.swift)
//   picture  the report's timeline, witness and tables, and the figures of each fault (RunReport+Live.swift)
//   log      new lines (BoardLog.swift)
//   end      a last sentence
import { commandLine, post, run, showActions, wordsOf } from "./actions.js";
import { byId, element, keyed, setMemberOrder, setText } from "./dom.js";
import { addLines, clearLines, learnNames, restyleLines } from "./log.js";
import { CLIENTS, showRing } from "./ring.js";

// The timeline follows this many nanoseconds, until the user zooms.
const VIEW = 90e9;
const SILENCE_MAX_MS = 5000;

// The last state that had members.
let state = null;
// The selected member, or the ends of the selected link; empty for the whole cluster.
let subject = [];
let picture = { members: [], witness: "" };
let updateTimeline = null;
let silence = null;

const showCluster = () => {
  if (!state) return;
  const isKnown = (end) => end === CLIENTS || state.members.some((member) => member.name === end);
  if (!subject.every(isKnown)) subject = [];
  showRing(state, subject, select);
  showActions(state, subject, select);
};

const select = (ends) => {
  subject = ends;
  showCluster();
  byId("offers").scrollTop = 0;
  byId("subject").focus({ preventScroll: true });
  byId("actions").scrollIntoView({ block: "nearest" });
};

// Returns the focus to the member or link that was selected.
const deselect = () => {
  const origin = byId("ring").querySelector("[aria-pressed=true]");
  select([]);
  origin?.focus();
};

// A sentence means that the page is out of date. It is then grey, and takes no action.
const showBanner = (sentence) => {
  byId("banner").hidden = !sentence;
  setText(byId("banner"), sentence);
  document.body.classList.toggle("stale", Boolean(sentence));
  for (const node of [byId("actions"), byId("cluster"), document.querySelector(".controls")]) node.inert = Boolean(sentence);
};

const showTile = (id, { tone, title, detail }) => {
  const tile = byId(id);
  tile.className = `panel tile ${tone}`;
  setText(tile.firstChild, title);
  setText(tile.lastChild, detail);
};

const showNoCluster = () => {
  for (const id of ["leader", "quorum", "writes"]) showTile(id, { tone: "", title: "–", detail: `${id} unknown` });
};

const showState = (next) => {
  const name = next.run ? `${next.run} on ${next.cluster}` : next.cluster;
  document.title = `${name} · tern board`;
  setText(byId("name"), next.run ? `${name} · ${next.phase}` : name);
  showTile("verdict", next.verdict);
  const workload = byId("workload");
  workload.hidden = !next.workload;
  workload.ariaChecked = ["starting", "on"].includes(next.workload);
  workload.ariaBusy = ["starting", "stopping"].includes(next.workload);
  if (!next.members) {
    showNoCluster();
    return showBanner(next.phase === "setup" ? "The cluster is starting."
      : next.phase === "final" ? "The run is checking its history." : "The cluster's supervisor does not answer.");
  }
  state = next;
  showBanner("");
  byId("heal").title = commandLine(state, ["heal", "--all"]);
  for (const id of ["leader", "quorum", "writes"]) showTile(id, state[id]);
  byId("warnings").hidden = !state.warnings.length;
  setText(byId("warnings"), state.warnings.join("\n"));
  learnNames(state.members);
  showCluster();
};

const showFaults = (faults) => {
  const newest = faults.slice(-8).reverse();
  byId("faults").hidden = !newest.length;
  keyed(byId("faults").lastElementChild, newest.map((fault) => `${fault.id}`),
    () => element("li", {}, element("b"), element("span"), element("span")))
    .forEach((row, index) => {
      const { id, title, newLeader, writeOutage } = newest[index];
      [`#${id} ${title}`, newLeader && `new leader: ${newLeader}`, writeOutage && `write outage: ${writeOutage}`]
        .forEach((text, column) => setText(row.children[column], text));
    });
};

const showFailover = (faults) => {
  const fault = faults.findLast(({ failover }) => failover);
  showTile("failover", {
    tone: "",
    title: `Last failover: ${fault?.failover.replaceAll(" ", "\u00a0") ?? "none"}`,
    detail: fault ? `after #${fault.id} ${fault.title}` : "from a fault to a new leader",
  });
};

// The only markup that the page takes. The report's code has escaped all outside text in it.
const markup = (html) => Object.assign(element("template"), { innerHTML: html }).content;

const showPicture = (next) => {
  const timeline = markup(next.timeline), data = JSON.parse(next.data);
  const drawing = timeline.querySelector("#timeline-chart > svg");
  // The style sheet may limit the height; the time axis keeps its width.
  drawing.setAttribute("preserveAspectRatio", "none");
  if (updateTimeline) {
    for (const note of byId("picture").querySelectorAll(".note")) note.remove();
    byId("picture").querySelector(".key").replaceWith(...timeline.querySelectorAll(".key, .note"));
    updateTimeline(drawing, data);
  } else {
    byId("picture").append(timeline);
    updateTimeline = showTimeline(byId("timeline-chart"), data, VIEW);
  }
  if (next.witness !== picture.witness) byId("witness").replaceChildren(markup(next.witness));
  if (`${next.members}` !== `${picture.members}`) {
    setMemberOrder(next.members);
    restyleLines();
  }
  showFaults(next.faults);
  showFailover(next.faults);
  if (next.results !== picture.results) byId("results").replaceChildren(markup(next.results));
  picture = next;
};

const lose = (sentence) => {
  clearTimeout(silence);
  showNoCluster();
  showBanner(sentence);
};

const events = new EventSource("events");
const on = (name, show) => events.addEventListener(name, (event) => show(JSON.parse(event.data)));
on("state", (next) => {
  clearTimeout(silence);
  silence = setTimeout(lose, SILENCE_MAX_MS, "The board has sent no update for five seconds.");
  showState(next);
});
on("picture", showPicture);
on("log", addLines);
on("end", (sentence) => {
  events.close();
  lose(sentence);
});
// Every new stream begins with the whole log.
events.addEventListener("open", clearLines);
events.addEventListener("error", () => lose("The connection to tern is lost. If tern was started again, open its new URL."));

byId("workload").addEventListener("click", () => {
  const change = byId("workload").ariaChecked === "true" ? "off" : "on";
  post(`workload ${change}`, `workload/${change}`);
});
byId("heal").addEventListener("click", () => post(byId("heal").title, "heal"));
byId("save").addEventListener("click", () => post("Save as experiment", "save"));
byId("back").addEventListener("click", deselect);
byId("duration").addEventListener("input", showCluster);
byId("typed").addEventListener("submit", (event) => {
  event.preventDefault();
  const words = wordsOf(byId("words").value);
  if (state && words.length) run(state, words);
});
byId("actions").addEventListener("keydown", (event) => { if (event.key === "Escape") deselect(); });
addEventListener("resize", showCluster);
