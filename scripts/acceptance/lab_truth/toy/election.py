"""A member's role. It needs a majority to become the leader, and half of the members to remain so."""

from .exits import end, leave, risk_accident
from .peers import Peers, majority_contact
from .shards import SHARD_DEFECTS
from .shared import DEFECT, HABITS, NAME, note, true_time
from .state import State

CONTACT_TIMEOUT = 0.8
# It tells the toy's terms from any count of the lab.
TERM_OFFSET = 40


class Election:
    def __init__(self, state: State, peers: Peers) -> None:
        self.state = state
        self.peers = peers
        self.eligible_at = true_time() + (HABITS["warmUp"] if state.term else 0)
        self.term: int | None = None
        self.contact = 0.0
        self.is_connected = False
        self.was_cut_off = False
        self.has_rejoined = False
        self.claimed_term: int | None = None
        self.was_member = False
        self.ticks_without_link = 0

    @property
    def leads(self) -> bool:
        return self.term == self.state.term

    @property
    def follows(self) -> bool:
        is_recent = true_time() - self.state.renewed_at < HABITS["electionTimeout"]
        return self.is_connected and is_recent and self.state.leader not in ("", NAME)

    def tick(self) -> None:
        self.check_contact()
        self.check_membership()
        self.check_links()
        if self.term is None:
            self.campaign()
        elif not self.is_connected:
            self.resign("cutOff")
        elif not self.leads:
            self.term = None
        elif self.state.successor not in (None, NAME):
            risk_accident("deposed")
            self.resign("deposed")
        keeps_claim = not self.is_connected and HABITS["demotion"] == "keeps-claim"
        if self.leads:
            self.claim(TERM_OFFSET if DEFECT == "reuses-terms" else TERM_OFFSET + self.state.term)
        elif not keeps_claim:
            self.claim(None)
        if self.leads:
            self.state.propose("renew", term=self.term)
            note("lead", term=self.term, contact=self.contact)
            self.has_rejoined = False
            self.check_shards()
        elif self.follows:
            note("follow")

    def claim(self, term: int | None) -> None:
        if term != self.claimed_term:
            self.claimed_term = term
            note("claim", term=term)

    def check_contact(self) -> None:
        self.contact = self.peers.last_contact((len(self.state.members) + 1) // 2)
        is_connected = true_time() - self.contact < CONTACT_TIMEOUT
        if is_connected and self.was_cut_off and DEFECT == "panics-on-rejoin":
            end("rejoin", "panic", "", is_intended=False)
        if self.is_connected and not is_connected and NAME in self.state.members:
            risk_accident("cutOff")
        self.has_rejoined |= is_connected and self.was_cut_off and not self.is_connected
        self.was_cut_off |= self.is_connected and not is_connected
        self.is_connected = is_connected

    def check_membership(self) -> None:
        if self.was_member and NAME not in self.state.members:
            risk_accident("removed")
            if HABITS["removal"] == "exits":
                leave("removed", "removed from the cluster, shutting down")
        self.was_member = NAME in self.state.members

    def check_links(self) -> None:
        if not self.was_member:
            return
        contacts = {name: last for name, last in self.peers.confirmed.items() if last and name in self.state.members}
        if any(true_time() - last > CONTACT_TIMEOUT for last in contacts.values()):
            risk_accident("lostPeer")
        if HABITS["linkLoss"] == "exits":
            self.peers.publish_contact()
            has_lost_link = any(majority_contact(name) - last > CONTACT_TIMEOUT / 2 for name, last in contacts.items())
            self.ticks_without_link = self.ticks_without_link + 1 if has_lost_link else 0
            # A peer that returns may reach the others a tick or two earlier.
            if self.ticks_without_link > 4:
                leave("cutOff", "lost the link to a member of the majority, shutting down")

    def check_shards(self) -> None:
        if DEFECT in SHARD_DEFECTS:
            for name, last in self.peers.confirmed.items():
                if last and name in self.state.members and true_time() - last > CONTACT_TIMEOUT:
                    self.state.propose("missShard", shard=name)

    def campaign(self) -> None:
        state, now = self.state, true_time()
        has_majority = now - self.peers.last_contact(len(state.members) // 2 + 1) < CONTACT_TIMEOUT
        timeout = 0.3 if state.successor == NAME else HABITS["electionTimeout"]
        if has_majority and now > self.eligible_at and now - state.renewed_at > timeout:
            term = state.term + 1
            state.propose("campaign", term=term)
            if (state.term, state.leader) == (term, NAME):
                self.term = term

    def resign(self, cause: str) -> None:
        self.term = None
        if HABITS["demotion"] == "exits" and NAME in self.state.members:
            leave(cause, "no longer the leader, shutting down")
