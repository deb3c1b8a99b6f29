// The merged log of the members and the supervisor, in order of time.
import { byId, colourOf, element } from "./dom.js";

const ROWS_MAX = 400;
// Lines about elections have a limit of their own, so that warnings do not push them out.
const KEPT_MAX = 2000;
const TIME = /^(?:raft)?(\d{4})[-/](\d\d)[-/](\d\d)[ T](\d\d:\d\d:\d\d(?:\.\d+)?)(Z|[+-]\d\d:?\d\d)?\s*/;
const UNSHOWN_FIELDS = ["level", "ts", "msg", "caller", "logger", "local-member-id", "local-member-name"];

let lines = [];
let isFollowing = true;
// The members' names by the IDs that etcd logs.
const names = new Map();

const parseFields = (text) => {
  try {
    const fields = JSON.parse(text);
    return typeof fields.msg === "string" ? fields : null;
  } catch {
    return null;
  }
};

const parse = ({ member, text, arrived, isElection }) => {
  const fields = parseFields(text), stamp = TIME.exec(fields ? fields.ts : text);
  const message = fields ? fields.msg : text.slice(stamp?.[0].length ?? 0);
  const detail = Object.entries(fields ?? {})
    .filter(([name]) => !UNSHOWN_FIELDS.includes(name) && !(name.endsWith("-id") && fields[`${name.slice(0, -2)}name`]))
    .map(([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`).join(" ");
  const time = (stamp && Date.parse(`${stamp.slice(1, 4).join("-")}T${stamp[4]}${stamp[5] ?? ""}`)) || arrived;
  // etcd 3.4 logs Raft's lines in whole seconds.
  const isCoarse = stamp && !stamp[4].includes(".") && arrived - time < 1500;
  return { member, message, detail, time: isCoarse ? arrived : time, isElection };
};

// ternd writes `n2 (8e9e05c52164694d)`, which needs no second name.
const named = (text) => text.replace(/\b[0-9a-f]{12,16}\b/g, (id) => names.get(id) ?? id).replace(/\b([\w.-]+) \(\1\)/g, "$1");

const createRow = ({ member, message, detail, time }) => {
  const date = new Date(time), clock = `${date.toTimeString().slice(0, 8)}.${`${date.getMilliseconds()}`.padStart(3, "0")}`;
  const source = element("b", {}, member || "tern");
  if (member) source.style.setProperty("--member", colourOf(member));
  return element("div", { class: member ? "" : "lab" }, element("time", {}, clock), source,
    element("span", {}, named(message), " ", element("span", { class: "soft" }, named(detail))));
};

// `isRestart` moves to the newest line; otherwise a reader who has scrolled back is not disturbed.
const show = (isRestart) => {
  const box = byId("log"), search = byId("search").value.toLowerCase(), showsAll = byId("filter").value === "all";
  if (!isRestart && (!isFollowing || !getSelection().isCollapsed && box.contains(getSelection().anchorNode))) return;
  const matches = (line) => !search || named(`${line.member} ${line.message} ${line.detail}`).toLowerCase().includes(search);
  const shown = lines.filter((line) => (showsAll || line.isElection) && matches(line)).slice(-ROWS_MAX);
  box.replaceChildren(...shown.map((line) => (line.row ??= createRow(line))));
  box.scrollTop = box.scrollHeight;
};

export const addLines = (added) => {
  const all = [...lines, ...added.map(parse)];
  lines = [true, false].flatMap((isElection) => all.filter((line) => line.isElection === isElection).slice(-KEPT_MAX))
    .sort((one, other) => one.time - other.time);
  show(false);
};

export const clearLines = () => { lines = []; };

// Draws the lines again, after the members' colours or IDs have changed.
export const restyleLines = () => {
  for (const line of lines) line.row = null;
  show(false);
};

export const learnNames = (members) => {
  const unknown = members.filter((member) => !names.has(member.id));
  for (const member of unknown) names.set(member.id, member.name);
  if (unknown.length) restyleLines();
};

byId("log").addEventListener("scroll", ({ target: box }) => {
  const wasFollowing = isFollowing;
  isFollowing = box.scrollHeight - box.scrollTop - box.clientHeight < 30;
  if (isFollowing && !wasFollowing) show(false);
});
addEventListener("resize", () => show(false));
for (const id of ["filter", "search"]) byId(id).addEventListener("input", () => show(true));
