//! All that was reported about one alert, and what follows from that by the manual. It knows nothing of the nodes.

use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::paging::report::{Alert, Report, ReportKind};
use chat_protocol::requests::AlertKey;
use chat_protocol::time::HOUR;

/// An end that comes so soon after a page may have come before it, by another clock.
const END_IN_DOUBT: Duration = Duration::from_secs(10);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// A node may have stored the report, a part of it, or nothing.
    None,
    RateLimited,
    Accepted,
}

/// What one report says about the alert.
#[derive(Clone, Copy, Debug)]
pub struct News {
    pub number: usize,
    pub url: usize,
    pub written: Ts,
    pub arrived: Ts,
    pub answer: Answer,
    pub is_critical: bool,
    pub says: Says,
}

#[derive(Clone, Copy, Debug)]
pub enum Says {
    Fires {
        start: Option<Ts>,
        pages: bool,
    },
    Recovered {
        start: Option<Ts>,
    },
    /// Nothing fires in its group, as far as it has begun by then.
    GroupEnded {
        until: Ts,
    },
    /// The report lists its whole group without it.
    Missing {
        until: Ts,
    },
}

pub struct Timeline {
    pub key: AlertKey,
    pub has_replicas: bool,
    /// Times that are closer together than this have no order.
    pub tolerance: Duration,
    /// In the order of arrival.
    pub news: Vec<News>,
}

impl Says {
    pub fn all_of(report: &Report, key: &AlertKey) -> impl Iterator<Item = Says> {
        let listed = report
            .alerts
            .iter()
            .find(|alert| alert.key == *key)
            .map(|alert| match alert.end {
                None => Says::Fires {
                    start: alert.start,
                    pages: alert.pages,
                },
                Some(_) => Says::Recovered { start: alert.start },
            });
        let latest = report
            .alerts
            .iter()
            .filter_map(|alert| alert.end.or(alert.start))
            .max();
        let of_group = latest
            .filter(|_| report.kind == ReportKind::Group)
            .and_then(|until| {
                if report.alerts.iter().any(Alert::is_firing) {
                    (listed.is_none() && report.left_out == 0).then_some(Says::Missing { until })
                } else {
                    Some(Says::GroupEnded { until })
                }
            });
        listed.into_iter().chain(of_group)
    }
}

impl Timeline {
    /// Returns the last accepted report, with its start, that should page at the URL and that nothing may have ended.
    pub fn surely_firing(&self, url: usize) -> Option<(&News, Option<Ts>)> {
        let mut accepted = self
            .paging(url)
            .rev()
            .filter(|(firing, _)| firing.answer == Answer::Accepted);
        accepted.find(|(firing, start)| {
            !self.news.iter().rev().any(|other| {
                (!self.is_before(other.arrived, firing.arrived) || other.written > firing.written)
                    && other.may_end(url, *start)
            })
        })
    }

    /// Returns whether a page at the URL may still be open for the firing with this start. A late report of an earlier
    /// firing counts for it, because Alertmanager may move a start back.
    pub fn may_be_firing(&self, url: usize, start: Option<Ts>) -> bool {
        self.paging(url).rev().any(|(firing, reported_start)| {
            let mut later = self
                .news
                .iter()
                .rev()
                .take_while(|other| self.is_before(firing.arrived, other.arrived));
            reported_start <= start && !later.any(|other| self.surely_ends(other, url, start))
        })
    }

    /// Returns a time before which all acknowledgements were about earlier firings than that of this report.
    pub fn firing_began(&self, firing: &News, start: Option<Ts>) -> Ts {
        let ends = self.news.iter().filter(|other| {
            self.is_before(other.arrived, firing.arrived)
                && other.written < firing.written
                && !matches!(other.says, Says::Fires { pages: true, .. })
                && self.surely_ends(other, firing.url, start)
        });
        let pauses = self
            .after_pauses(firing.url, HOUR + self.tolerance)
            .filter(|other| other.answer == Answer::Accepted);
        let began = ends
            .chain(pauses)
            .map(|news| news.arrived)
            .max()
            .unwrap_or_default();
        began - self.tolerance - END_IN_DOUBT
    }

    /// Returns the times of the critical reports that follow one of a lower severity, which has paged too.
    pub fn rises(&self, url: usize) -> impl Iterator<Item = Ts> {
        let pairs = self.paging(url).zip(self.paging(url).skip(1));
        let rises =
            pairs.filter(|((earlier, _), (later, _))| later.is_critical && !earlier.is_critical);
        rises.map(|(_, (later, _))| later.arrived)
    }

    /// Returns whether the alert may have fired anew after a pause, as far as a node could tell.
    pub fn may_have_paused(&self, url: usize) -> bool {
        let mut undated = self.paging(url).filter(|(_, start)| start.is_none());
        let first = undated.next().map(|(firing, _)| firing.arrived);
        first
            .zip(undated.next_back())
            .is_some_and(|(first, (last, _))| last.arrived.since(first) > HOUR)
    }

    /// Returns how many pages the alert may get at the URL if the reports arrive in order. People have resolved its pages
    /// at these times.
    pub fn reasons_to_page(&self, url: usize, resolved: &[Ts]) -> usize {
        let mut reasons = resolved
            .iter()
            .filter(|at| self.paging(url).any(|(firing, _)| firing.arrived > **at))
            .count();
        let mut firing_start = None;
        for news in &self.news {
            match news.says {
                Says::Fires { start, pages: true } if news.url == url => {
                    reasons += usize::from(firing_start.replace(start) != Some(start));
                }
                _ => drop(firing_start.take_if(|start| news.may_end(url, *start))),
            }
        }
        reasons + self.rises(url).count() + self.after_pauses(url, HOUR - self.tolerance).count()
    }

    pub fn is_before(&self, one: Ts, other: Ts) -> bool {
        one + self.tolerance < other
    }

    fn paging(&self, url: usize) -> impl DoubleEndedIterator<Item = (&News, Option<Ts>)> {
        self.news.iter().filter_map(move |news| match news.says {
            Says::Fires { start, pages: true } if news.url == url => Some((news, start)),
            _ => None,
        })
    }

    /// Returns the reports without a start that follow more than an hour and this margin without one.
    fn after_pauses(&self, url: usize, pause: Duration) -> impl Iterator<Item = &News> {
        let pairs = self.paging(url).zip(self.paging(url).skip(1));
        pairs.filter_map(move |((earlier, _), (later, start))| {
            (start.is_none() && later.arrived.since(earlier.arrived) > pause).then_some(later)
        })
    }

    fn surely_ends(&self, news: &News, url: usize, start: Option<Ts>) -> bool {
        match news.says {
            Says::Fires {
                start: other,
                pages,
            } => {
                let is_replaced = if other == start {
                    !pages
                } else {
                    other > start && !self.has_replicas
                };
                is_replaced && news.url == url && news.answer == Answer::Accepted
            }
            Says::Recovered { start: other } if other == start => news.answer != Answer::None,
            Says::Recovered { .. } | Says::GroupEnded { .. } => {
                news.may_end(url, start) && !self.has_replicas && news.answer != Answer::None
            }
            Says::Missing { .. } => false,
        }
    }
}

impl News {
    fn may_end(&self, url: usize, start: Option<Ts>) -> bool {
        match self.says {
            Says::Fires { pages, .. } => !pages && self.url == url,
            Says::Recovered { start: recovered } => recovered >= start,
            Says::GroupEnded { until } => Some(until) >= start,
            Says::Missing { until } => Some(until) >= start && self.url == url,
        }
    }
}
