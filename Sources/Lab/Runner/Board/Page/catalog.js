// The actions that fit the cluster, a member or a link. The kinds of fault declare their buttons (FaultButton).
//
// An action has a label and the words of its `tern` command. A word that is an object is a value that
// the user may change. `warning` asks for confirmation.
import { CLIENTS, faultsOn } from "./ring.js";

// Each fault adds a button to the last group, where it moves no other.
const GROUPS = ["Faults", "Process", "Network", "Machine", "Operations", "Links", "Active faults"];

const conditions = (state, member) => ({
  hasLeader: !state.lacksLeader,
  twoMembers: state.members.length > 1,
  threeMembers: state.members.length > 2,
  fourMembers: state.members.length > 3,
  canDowngrade: state.canDowngrade,
  running: member?.hasProcess,
  awake: member?.hasProcess && member.state !== "paused",
  voter: !member?.isLearner,
  learner: member?.isLearner,
  follower: !member?.isLeader,
});

// The kinds of fault that the cluster can take.
const possibleKinds = (state) => Object.entries(state.kinds).filter(([, { obstacle }]) => !obstacle);

const hasLinkFaults = (state) => possibleKinds(state).some(([, { buttons }]) => buttons.some(({ place }) => place === "link"));

const declared = (state, place, ends, member) => {
  const met = conditions(state, member), names = state.members.map(({ name }) => name), half = Math.floor(names.length / 2);
  const values = { $halves: `${names.slice(0, half)}/${names.slice(half)}`, $otherStore: member?.store === "etcd" ? "tern" : "etcd" };
  const fill = (text, names) => text.replace(/\$([12])/g, (_, number) => names[number - 1]);
  const word = (text) => {
    const [name, initial] = text.split("=");
    return initial ? { name, initial: values[initial] ?? initial } : fill(text, ends.map((end) => (end === CLIENTS ? "@clients" : end)));
  };
  return possibleKinds(state).flatMap(([verb, { buttons }]) => buttons
    .filter((button) => button.place === place && button.conditions.every((name) => met[name]))
    .map(({ group, label, arguments: text, warning }) => ({
      group, label: fill(label, ends), warning: fill(warning, ends), words: [verb, ...text.split(" ").filter(Boolean).map(word)],
    })));
};

// The groups of actions, each as its title and its list. A member also has the group Links, without actions.
export const actionsFor = (state, [one, other]) => {
  const member = one && !other ? state.members.find(({ name }) => name === one) : undefined;
  const faults = other ? [...new Set([...faultsOn(state, one, other), ...faultsOn(state, other, one)])]
    : state.faults.filter((fault) => !one || fault.ends.includes(one));
  const actions = [
    ...faults.filter((fault) => !fault.isOperation && !fault.isHealing)
      .map((fault) => ({ group: "Active faults", label: `Heal ${fault.title}`, words: ["heal", `${fault.id}`] })),
    ...(member && !member.hasProcess && !state.run ? [{ group: "Process", label: "Start", words: ["start", one] }] : []),
    ...declared(state, other ? "link" : one ? "member" : "cluster", [one, other], member),
  ];
  return GROUPS.map((title) => [title, actions.filter(({ group }) => group === title)])
    .filter(([title, list]) => (title === "Links" ? one && !other && hasLinkFaults(state) : list.length));
};
