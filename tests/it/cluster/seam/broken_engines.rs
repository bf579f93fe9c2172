//! Proves that the scenarios for engines detect errors. (An engine is the part of a node that connects it with the
//! other nodes.) Each scenario tests a rule for engines, and must fail with an engine that breaks this rule.

use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::join_all;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::in_memory::{Fault, InMemoryEngine};
use super::scenarios::{acknowledged_copies, lifecycle, log, nodes, users};
use crate::support::DEADLINE;

/// A scenario that has no result by then hangs, and so has detected nothing.
const TIMEOUT: Duration = DEADLINE.saturating_mul(6);

/// Bounds the load. A broken engine outlasts its correct one, but then only waits.
const CORRECT_ENGINES_AT_ONCE: usize = 3;

type Scenario = Pin<Box<dyn Future<Output = ()>>>;

/// Returns the scenarios that must fail if the engine has this fault: each with a correct engine, and with the broken one.
macro_rules! scenarios_that_fail {
    ($fault:expr; $($variant:ident: $($topic:ident::$scenario:ident),+;)+) => {
        match $fault {
            $(Fault::$variant => vec![$((
                stringify!($scenario),
                Box::pin($topic::$scenario(InMemoryEngine::default())) as Scenario,
                Box::pin($topic::$scenario(InMemoryEngine::broken($fault))) as Scenario,
            )),+],)+
        }
    };
}

fn scenarios_for(fault: Fault) -> Vec<(&'static str, Scenario, Scenario)> {
    scenarios_that_fail! { fault;
        ForgetsCatchUp:
            log::a_node_that_joins_late_gets_the_whole_history,
            log::a_node_that_was_cut_off_exchanges_missed_messages_afterwards,
            log::a_message_sent_on_both_sides_of_a_partition_appears_once;
        Renumbers: log::messages_from_all_nodes_appear_on_each_node_once_and_in_order;
        ForwardsOwnOnly:
            log::a_node_forwards_messages_between_two_unlinked_nodes,
            log::changes_that_arrive_before_their_message_are_applied;
        ConfirmsBeforeCommit: acknowledged_copies::a_node_with_a_hanging_disk_is_not_counted_as_a_copy;
        NeverConfirms: acknowledged_copies::an_acknowledgement_counts_the_nodes_that_have_stored_the_message;
        WaitsForever: acknowledged_copies::a_node_without_other_nodes_acknowledges_messages_promptly;
        ForgetsPresence:
            users::users_are_visible_on_all_nodes_and_leave_with_their_node,
            users::a_name_claimed_on_both_sides_of_a_partition_goes_to_one_user;
        KeepsGoneNodes: users::users_are_visible_on_all_nodes_and_leave_with_their_node;
        AnnouncesStops: users::a_user_who_moves_from_a_stopping_node_is_not_shown_leaving;
        ForgetsTyping: users::typing_notices_reach_users_on_other_nodes;
        ForgetsSoftState: users::topics_rooms_and_read_markers_reach_other_nodes;
        AllAreUp: nodes::all_nodes_are_listed_and_an_unreachable_node_causes_an_alarm;
        NoAlarms: nodes::all_nodes_are_listed_and_an_unreachable_node_causes_an_alarm;
        ForgetsFigures: nodes::an_administrator_gets_the_statistics_of_all_nodes_from_one_node;
        DeliversFactsLast: users::nobody_reads_what_was_said_since_they_were_taken_out_of_a_room;
        NeverLeaves:
            nodes::a_stopped_node_is_no_longer_listed,
            lifecycle::a_stopped_node_frees_its_memory_and_continues_its_log_after_restart;
    }
}

/// A failure counts only if the correct engine passes beside it, because on a slow machine any engine would fail.
/// That matters most for an engine that never delivers something: it shows only by the deadline of a scenario's step.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_scenario_fails_with_an_engine_that_breaks_its_rule() {
    let turns = &Semaphore::new(CORRECT_ENGINES_AT_ONCE);
    let scenarios = Fault::ALL.into_iter().flat_map(|fault| {
        let scenarios = scenarios_for(fault).into_iter();
        scenarios.map(move |(name, correct, broken)| async move {
            let run =
                |scenario: Scenario| timeout(TIMEOUT, AssertUnwindSafe(scenario).catch_unwind());
            let turn = turns.acquire().await.unwrap();
            let correct = run(correct).inspect(|_| drop(turn));
            let problem = match tokio::join!(correct, run(broken)) {
                (Ok(Ok(())), Ok(Err(_))) => return None,
                (Ok(Ok(())), Ok(Ok(()))) => "does not notice it",
                (Ok(Ok(())), Err(_)) => "hangs",
                _ => "fails with a correct engine too",
            };
            Some(format!("{fault:?}: {name} {problem}"))
        })
    });
    let unnoticed: Vec<String> = join_all(scenarios).await.into_iter().flatten().collect();
    assert!(unnoticed.is_empty(), "{unnoticed:#?}");
}
