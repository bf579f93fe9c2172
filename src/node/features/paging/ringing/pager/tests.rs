//! When the pager takes a page for rejected, and how it repeats old pages. The simulations beside this file add faults.

use std::ops::Range;

use super::*;
use crate::features::paging::on_call::tests::uid;
use crate::job_order::Candidate;

const START: Ts = Ts(1_799_000_000_000_000);

fn at(seconds: i64) -> Ts {
    START.shifted(seconds * 1_000_000)
}

fn page_id() -> MessageId {
    MessageId::parse("p3x9q8hd72nb.5b1c").unwrap()
}

fn bundle(device: &str) -> Bundle {
    Bundle {
        target: uid(device),
        is_mail: false,
        pages: vec![Page {
            id: page_id(),
            since: START,
            from: START,
            is_continued: false,
        }],
    }
}

/// A single node, with one page for a person who has a phone.
struct Scene {
    pager: Pager,
    job_order: JobOrder,
}

impl Scene {
    fn new() -> Scene {
        let mut job_order = JobOrder::new("n1", Waits::default().settle, at(-100));
        let fit = Candidate {
            stores: true,
            ..Candidate::FIT
        };
        job_order.observe([("n1".to_owned(), fit)].into(), at(-100));
        Scene {
            pager: Pager::default(),
            job_order,
        }
    }

    fn look(&mut self, device: &str, second: i64) -> Option<Bundle> {
        self.pager.begin(
            bundle(device),
            &self.job_order,
            Waits::default(),
            at(second),
        )
    }

    fn send(&mut self, device: &str, second: i64, result: Result<(), FailureKind>) {
        let sent = self.look(device, second).expect("the page is due");
        self.pager
            .finish(&sent, result, Waits::default(), at(second));
        self.look(device, second + 1);
    }

    /// Returns the minutes at which a device is notified of pages that begin at the minutes `begins`.
    fn ring(&mut self, begins: &[i64], minutes: Range<i64>, is_mail: bool) -> Vec<i64> {
        let is_notified = |minute: &i64| {
            let now = at(minute * 60);
            let begun = begins.iter().filter(|begin| *begin <= minute);
            let pages = begun.map(|begin| Page {
                id: MessageId::parse(&format!("p3x9q8hd72nb.{begin}")).unwrap(),
                since: at(begin * 60),
                from: at(begin * 60),
                is_continued: false,
            });
            let bundle = Bundle {
                target: uid("phone"),
                is_mail,
                pages: pages.collect(),
            };
            let waits = Waits::default();
            let sent = self.pager.begin(bundle, &self.job_order, waits, now);
            sent.map(|sent| self.pager.finish(&sent, Ok(()), waits, now))
                .is_some()
        };
        minutes.filter(is_notified).collect()
    }

    fn rejected_until(&self) -> Option<Ts> {
        self.pager.rejected_until(&page_id(), &[uid("phone")])
    }
}

#[test]
fn a_page_is_rejected_only_once_all_devices_of_the_person_have_failed() {
    let mut scene = Scene::new();
    let of_both = |scene: &Scene| {
        scene
            .pager
            .rejected_until(&page_id(), &["phone", "laptop"].map(uid))
    };
    scene.send("laptop", 0, Err(FailureKind::Unauthorized));
    assert_eq!(
        of_both(&scene),
        None,
        "the phone may be waiting for its next notification"
    );
    scene.send("phone", 2, Err(FailureKind::Rejected));
    assert_eq!(of_both(&scene), Some(at(30)));
}

#[test]
fn a_device_to_which_no_node_can_send_counts_as_rejecting() {
    let mut scene = Scene::new();
    scene.pager.skip(&bundle("phone"), Waits::default(), START);
    assert_eq!(scene.rejected_until(), Some(at(30)));
}

#[test]
fn a_success_within_thirty_seconds_ends_the_rejection_and_a_later_one_does_not() {
    for (second, expected) in [(29, None), (30, Some(at(30)))] {
        let mut scene = Scene::new();
        scene.send("phone", 0, Err(FailureKind::Passing(None)));
        scene.send("phone", second, Ok(()));
        assert_eq!(scene.rejected_until(), expected);
    }
}

#[test]
fn a_request_that_hangs_counts_as_rejected_from_its_start() {
    let mut scene = Scene::new();
    scene.look("phone", 0);
    scene.look("phone", 5);
    assert_eq!(scene.rejected_until(), None);
    scene.look("phone", 6);
    assert_eq!(scene.rejected_until(), Some(at(30)));
}

#[test]
fn a_pause_that_the_service_has_asked_for_counts_as_a_rejection() {
    let mut scene = Scene::new();
    let held = PagedTarget {
        rounds: 0,
        not_before: at(3000),
    };
    let news = PagingNews {
        paged: vec![(uid("phone"), held)],
        ..PagingNews::about(&page_id())
    };
    scene.pager.hear(news, START);
    assert!(scene.look("phone", 0).is_none());
    assert_eq!(scene.rejected_until(), Some(at(30)));
}

#[test]
fn a_failed_repeat_is_no_rejection() {
    let mut scene = Scene::new();
    scene.send("phone", 0, Ok(()));
    scene.send("phone", 300, Err(FailureKind::Unauthorized));
    assert_eq!(scene.rejected_until(), None);
}

#[test]
fn a_first_attempt_that_comes_late_leaves_the_next_node_its_turn() {
    let mut scene = Scene::new();
    scene.pager.hear(PagingNews::about(&page_id()), START);
    scene.send("phone", 30, Err(FailureKind::Passing(None)));
    assert_eq!(scene.rejected_until(), Some(at(51)));
}

#[test]
fn a_page_rings_every_five_minutes_for_an_hour_and_then_every_half_hour() {
    let expected = (0..60).step_by(5).chain((60..3_000).step_by(30));
    assert_eq!(
        Scene::new().ring(&[0], 0..3_000, false),
        Vec::from_iter(expected)
    );
}

#[test]
fn old_pages_of_different_ages_share_one_notification_in_half_an_hour() {
    let mut scene = Scene::new();
    let begins = [0, 7, 19, 43, 58, 101];
    scene.ring(&begins, 0..170, false);
    assert_eq!(scene.ring(&begins, 170..300, false), [191, 221, 251, 281]);
}

#[test]
fn an_old_page_does_not_slow_a_new_one() {
    let mut scene = Scene::new();
    scene.ring(&[0], 0..121, false);
    assert_eq!(scene.ring(&[0, 122], 121..135, false), [122, 127, 132]);
}

#[test]
fn mail_gets_each_page_once_however_long_it_stays_open() {
    let mut scene = Scene::new();
    assert_eq!(scene.ring(&[0, 100], 0..200, true), [0, 100]);
    scene.pager.forget_before(at(3_000 * 60), |_| true);
    assert!(scene.ring(&[0, 100], 3_000..3_100, true).is_empty());
}

#[test]
fn the_rounds_that_a_wrong_clock_has_counted_do_not_silence_a_page() {
    let mut scene = Scene::new();
    let in_a_year = PagedTarget {
        rounds: 17_530,
        not_before: Ts(0),
    };
    let news = PagingNews {
        paged: vec![(uid("phone"), in_a_year)],
        ..PagingNews::about(&MessageId::parse("p3x9q8hd72nb.0").unwrap())
    };
    scene.pager.hear(news, START);
    assert_eq!(scene.ring(&[0], 100..170, false), [100, 130, 160]);
}

#[test]
fn the_second_node_rings_in_its_turn_when_the_first_has_given_up() {
    let mut scene = Scene::new();
    let nodes = ["n0", "n1"].map(|name| (name.to_owned(), Candidate::FIT));
    scene.job_order.observe(nodes.into(), at(-100));
    assert!(scene.look("phone", 0).is_none());
    scene.send("phone", 3_610, Ok(()));
    assert!(scene.look("phone", 5_409).is_none());
    assert!(scene.look("phone", 5_410).is_some());
}
