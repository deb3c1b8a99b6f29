// The actions that fit the cluster, a member or a link.
//
// An action has a label and the words of its `tern` command. A word that is an object is a value that
// the user may change. `warning` asks for confirmation.
import { CLIENTS, faultsOn } from "./ring.js";

const action = (label, ...words) => ({ label, words });
const value = (name, initial) => ({ name, initial });
const confirmed = (warning, offer) => ({ ...offer, warning });

// The buttons that the kinds of fault declare for one member, or for the two ends of a link.
const declared = (state, ...targets) =>
  Object.entries(state.kinds).filter(([, { button }]) => button?.targets === targets.length)
    .map(([verb, { button }]) => action(button.label, verb, ...targets, ...(button.name ? [value(button.name, button.initial)] : [])));
const heals = (faults) => faults.filter((fault) => !fault.isOperation && !fault.isHealing)
  .map((fault) => action(`Heal ${fault.title}`, "heal", `${fault.id}`));

const ofCluster = (state) => {
  const names = state.members.map((member) => member.name), half = Math.floor(names.length / 2);
  const file = value("file", "backup.db");
  return {
    "Active faults": heals(state.faults),
    "Faults": [
      !state.lacksLeader && action("Kill the leader", "kill", "@leader"),
      names.length > 1 && !state.lacksLeader && action("Isolate the leader", "isolate", "@leader"),
      names.length > 1 && action("Split", "split", value("groups", `${names.slice(0, half)}/${names.slice(half)}`)),
      names.length > 3 && action("Ring partition", "ring"),
      action("Power loss", "power-loss", "@all"),
      action("Fill the quota", "full-quota"),
    ],
    "Operations": [
      action("Add a member", "add"),
      action("Add a learner", "add", "--learner"),
      action("Compact", "compact"),
      action("Defragment", "defrag", "@all"),
      confirmed("This replaces the file if it exists.", action("Back up", "backup", file)),
      confirmed("This discards all writes since the backup.", action("Restore", "restore", file)),
      action("Rotate certificates", "rotate-cert", "@all"),
      action("Downgrade", "downgrade", "--binary", value("executable", "etcd")),
    ],
  };
};

const ofMember = (state, member) => {
  const { name, hasProcess, isLearner } = member, count = state.members.length;
  const isAwake = hasProcess && member.state !== "paused", other = member.store === "etcd" ? "tern" : "etcd";
  const wipes = `This deletes the data of ${name}.`;
  return {
    "Active faults": heals(state.faults.filter((fault) => fault.targets.some((target) => target.split(">").includes(name)))),
    "Process": hasProcess ? [
      action("Kill", "kill", name),
      isAwake && action("Pause", "pause", name),
      action("Stop", "stop", name),
      action("Restart", "restart", name),
    ] : [!state.run && action("Start", "start", name)],
    "Network": [
      count > 1 && action("Isolate", "isolate", name),
      action("Blackhole", "blackhole", name),
      count > 2 && action("Bridge", "bridge", name),
    ],
    "Machine": hasProcess ? [
      ...declared(state, name),
      confirmed(`This damages a file of ${name}.`, action("Corrupt", "corrupt", name, value("file", "wal"))),
      action("Expire the certificate", "expire-cert", name),
      count > 1 && confirmed(wipes, action("Start on an old disk", "old-disk", name)),
    ] : [],
    "Operations": [
      isAwake && !isLearner && member.role !== "leader" && action("Make leader", "move-leader", name),
      isLearner && action("Promote", "promote", name),
      isAwake && !isLearner && action("Defragment", "defrag", name),
      isAwake && action("Change store", "upgrade", name, "--store", value("store", other)),
      count > 1 && confirmed(wipes, action("Replace", "replace", name)),
      count > 1 && confirmed(wipes, action("Remove", "remove", name)),
      !isLearner && confirmed(`This keeps only the data of ${name}.`, action("Force a new cluster", "force-new-cluster", name)),
    ],
  };
};

const ofLink = (state, one, other) => {
  const [a, b] = [one, other].map((end) => (end === CLIENTS ? "@clients" : end));
  return {
    "Active faults": heals([...new Set([...faultsOn(state, one, other), ...faultsOn(state, other, one)])]),
    "Faults": [
      action("Cut", "cut", a, b),
      action(`Cut ${one} → ${other}`, "cut", a, b, "--one-way"),
      action(`Cut ${other} → ${one}`, "cut", b, a, "--one-way"),
      ...declared(state, a, b),
    ],
  };
};

// The groups of actions, each as its title and its list.
export const actionsFor = (state, [one, other]) => {
  const groups = other ? ofLink(state, one, other)
    : one ? ofMember(state, state.members.find((member) => member.name === one)) : ofCluster(state);
  return Object.entries(groups).map(([title, list]) => [title, list.filter(Boolean)]).filter(([, list]) => list.length);
};
