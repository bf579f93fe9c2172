//! Rings each person's phone with the real [`Pager`], and checks how often it rings.
//!
//! A node is held only to the notifications that were sent while it was linked to their sender, since its last start.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::time::MINUTE;
use chat_protocol::{MessageId, Nonce, Ts};

use super::node::State;
use super::people::{PEOPLE, uid};
use super::world::{Event, NODES, SECOND, World};
use crate::features::paging::pages::wait::WaitCause;
use crate::features::paging::ringing::pager::{Bundle, Page, Pager};

/// The simulated nodes look for due rounds this often, and for a new page at once.
pub const RING_INTERVAL: Duration = Duration::from_secs(100);

/// A page whose wait has begun rings at the next look, unless the phone's new pages are being collected.
const RING_DELAY_MAX: Duration = Duration::from_secs(210);

#[derive(Default)]
pub struct Ringing {
    pager: Pager,
    open: [BTreeMap<Nonce, Page>; PEOPLE.len()],
    heard: [Heard; PEOPLE.len()],
}

/// The notifications to one phone that a node has heard of.
#[derive(Default)]
struct Heard {
    pages: BTreeSet<MessageId>,
    last: Ts,
    last_with_news: Ts,
    /// Those that had only pages beyond their first hour and a half, each with its oldest page.
    slow: Vec<(Ts, MessageId)>,
}

impl Ringing {
    pub fn open_count(&self) -> usize {
        self.open.iter().map(BTreeMap::len).sum()
    }
}

impl Heard {
    /// Returns the rule that a notification with these pages would break.
    fn broken_rule(&self, pages: &[Page], now: Ts, tolerance: Duration) -> Option<&'static str> {
        let known = pages
            .iter()
            .filter(|page| self.pages.contains(&page.id))
            .count();
        let is_within = |earlier: Ts, pause: Duration| now + tolerance < earlier + pause;
        if known < pages.len() {
            let collecting = (3 * SECOND * known as u32).min(30 * SECOND);
            return is_within(self.last_with_news, collecting)
                .then_some("new pages were not collected");
        }
        let recent = self
            .slow
            .iter()
            .filter(|(at, oldest)| is_within(*at, 30 * MINUTE) && *oldest == pages[0].id);
        if is_slow(pages, now) && recent.count() >= 2 {
            return Some("old pages rang three times in half an hour");
        }
        is_within(self.last, 150 * SECOND).then_some("a repeat came within half a round")
    }

    fn add(&mut self, pages: &[Page], now: Ts) {
        let known = self.pages.len();
        self.pages.extend(pages.iter().map(|page| page.id.clone()));
        self.last = now;
        if self.pages.len() > known {
            self.last_with_news = now;
        } else if is_slow(pages, now) {
            self.slow.push((now, pages[0].id.clone()));
        }
    }
}

fn is_slow(pages: &[Page], now: Ts) -> bool {
    pages.iter().all(|page| now.since(page.since) > 90 * MINUTE)
}

impl World {
    /// Call this when a message has changed at the node.
    pub fn follow_page(&mut self, node: usize, monitor: usize, nonce: &Nonce) {
        let own = &mut self.nodes[node];
        let group = &own.groups[monitor];
        let Some((wait, person)) = group.wait(nonce) else {
            return;
        };
        let is_open = group.messages[nonce].is_open();
        let open = &mut own.process.ringing.open;
        if is_open
            && open[person]
                .get(nonce)
                .is_some_and(|page| page.id == wait.id)
        {
            return;
        }
        for pages in open.iter_mut() {
            pages.remove(nonce);
        }
        if is_open {
            let page = Page {
                id: wait.id,
                since: wait.since,
                from: wait.since,
                is_continued: false,
            };
            open[person].insert(nonce.clone(), page);
            if own.process.turn_delay.is_zero() {
                self.schedule_in(0..500, Event::RingPhone { node, person });
            }
        }
    }

    pub fn find_open_pages(&mut self, node: usize) {
        for monitor in 0..self.monitors.len() {
            for nonce in self.nodes[node].groups[monitor].unresolved.clone() {
                self.follow_page(node, monitor, &nonce);
            }
        }
    }

    pub fn ring(&mut self, node: usize, person: usize) {
        let now = self.clock(node);
        let own = &mut self.nodes[node];
        let ringing = &mut own.process.ringing;
        if own.state != State::Running || ringing.open[person].is_empty() {
            return;
        }
        let mut pages = Vec::from_iter(ringing.open[person].values().cloned());
        pages.retain(|page| page.since <= now);
        pages.sort_by_key(|page| page.since);
        let bundle = Bundle {
            target: uid(person),
            is_mail: false,
            pages,
        };
        let Some(sent) = ringing
            .pager
            .begin(bundle, &own.process.job_order, self.waits, now)
        else {
            return;
        };
        let news = ringing.pager.finish(&sent, Ok(()), self.waits, now);
        if let Some(rule) =
            ringing.heard[person].broken_rule(&sent.pages, self.now, self.oracle.tolerance)
        {
            self.oracle.report(
                None,
                format!("n{node} rings {} too often: {rule}", PEOPLE[person]),
            );
        }
        self.trace(None, || {
            format!(
                "n{node} rings {} for {} pages",
                PEOPLE[person],
                sent.pages.len()
            )
        });
        for (nonce, page) in &self.nodes[node].process.ringing.open[person] {
            if sent.pages.iter().any(|rung| rung.id == page.id) {
                self.last_rung.insert((nonce.clone(), person), self.now);
            }
        }
        for other in 0..NODES {
            if self.are_linked(node, other) {
                let now = self.clock(other);
                let ringing = &mut self.nodes[other].process.ringing;
                ringing.heard[person].add(&sent.pages, self.now);
                for news in news.iter().filter(|_| other != node) {
                    ringing.pager.hear(news.clone(), now);
                }
            }
        }
    }

    pub fn check_open_pages_ring(&mut self) {
        let earliest = self.now - 35 * MINUTE - RING_INTERVAL;
        for (person, pages) in self.nodes[0].process.ringing.open.iter().enumerate() {
            for (nonce, page) in pages {
                let rung = self.last_rung.get(&(nonce.clone(), person));
                let may_begin_later = page.since + RING_DELAY_MAX > self.now;
                if !may_begin_later && rung.is_none_or(|rung| *rung < earliest) {
                    self.oracle
                        .report(None, format!("an open page does not ring: {nonce}"));
                }
            }
        }
    }

    /// It does not ask the node whether a page is acknowledged, but the oracle what people have done.
    pub fn check_silences_end(&mut self) {
        for (monitor, group) in self.nodes[0].groups.iter().enumerate() {
            let listed = group
                .unresolved
                .iter()
                .filter(|nonce| group.messages[*nonce].is_listed());
            for nonce in listed {
                let Some((wait, person)) = group.wait(nonce) else {
                    continue;
                };
                let is_due =
                    wait.cause != WaitCause::Beginning && wait.since + RING_DELAY_MAX <= self.now;
                let rung = self.last_rung.get(&(nonce.clone(), person));
                let has_rung = rung.is_some_and(|rung| *rung + self.oracle.tolerance >= wait.since);
                let deferred_at = wait.deferral().map(|deferral| deferral.at);
                if is_due
                    && !has_rung
                    && !self
                        .oracle
                        .may_be_answered(monitor, nonce, deferred_at, self.has_faults)
                {
                    let violation = format!(
                        "a page stays silent after its time is up: {:.6}",
                        nonce.as_str()
                    );
                    self.oracle.report(Some(monitor), violation);
                }
            }
        }
    }
}
