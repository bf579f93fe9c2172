//! Scenarios that every engine must pass. An engine connects a node with the other nodes; [`chat_node::replicator`] is
//! its contract.
//!
//! A scenario uses an [`EngineUnderTest`], which can start nodes, cut one off and reconnect it. Each scenario runs on
//! the mesh, over real sockets; on real NATS servers; and on an [in-memory engine](in_memory), which shares nothing
//! with either. Each
//! scenario tests a rule for engines, and must fail with an engine that breaks this rule ([`broken_engines`]). To test
//! another engine, implement [`EngineUnderTest`] for it and add it to `on_every_engine!`.
//!
//! With a broker, the words of the scenarios mean this:
//!
//! | | in the mesh | with a broker |
//! |---|---|---|
//! | the second *copy* of a message | another node's store | the same; the broker stores nothing |
//! | a node is *cut off* | it reaches no other node | it does not reach the broker |
//! | a *cut between* two nodes | their link is blocked | neither gets the other's messages |

mod broken_engines;
mod engine_handling;
pub mod harness;
mod in_memory;
mod mesh;
pub mod nats;
mod scenarios;

/// Defines each scenario as one test per engine, named after both.
macro_rules! on_every_engine {
    ($($topic:ident: $($scenario:ident),+;)+) => {
        mod on_the_mesh {
            $($(
                #[tokio::test]
                async fn $scenario() {
                    super::scenarios::$topic::$scenario(super::mesh::MeshUnderTest::default()).await;
                }
            )+)+
        }
        mod on_nats {
            $($(
                #[tokio::test]
                #[ignore = "needs nats-server: ./test nats"]
                async fn $scenario() {
                    super::scenarios::$topic::$scenario(super::nats::NatsUnderTest::new().await).await;
                }
            )+)+
        }
        mod in_memory_engine {
            $($(
                #[tokio::test]
                async fn $scenario() {
                    super::scenarios::$topic::$scenario(super::in_memory::InMemoryEngine::default()).await;
                }
            )+)+
        }
    };
}

on_every_engine! {
    log:
        messages_from_all_nodes_appear_on_each_node_once_and_in_order,
        a_node_that_joins_late_gets_the_whole_history,
        a_node_that_was_cut_off_exchanges_missed_messages_afterwards,
        a_node_forwards_messages_between_two_unlinked_nodes,
        a_message_sent_on_both_sides_of_a_partition_appears_once,
        changes_that_arrive_before_their_message_are_applied;
    acknowledged_copies:
        an_acknowledgement_counts_the_nodes_that_have_stored_the_message,
        a_node_with_a_hanging_disk_is_not_counted_as_a_copy,
        a_node_without_other_nodes_acknowledges_messages_promptly;
    users:
        users_are_visible_on_all_nodes_and_leave_with_their_node,
        a_user_who_moves_from_a_stopping_node_is_not_shown_leaving,
        a_name_claimed_on_both_sides_of_a_partition_goes_to_one_user,
        typing_notices_reach_users_on_other_nodes,
        topics_rooms_and_read_markers_reach_other_nodes,
        nobody_reads_what_was_said_since_they_were_taken_out_of_a_room;
    nodes:
        all_nodes_are_listed_and_an_unreachable_node_causes_an_alarm,
        an_administrator_gets_the_statistics_of_all_nodes_from_one_node,
        a_stopped_node_is_no_longer_listed;
    lifecycle:
        a_stopped_node_frees_its_memory_and_continues_its_log_after_restart,
        an_engine_that_cannot_start_causes_one_clear_error_line;
}

/// Only the built-in engines carry files.
mod files {
    use super::scenarios::files::a_file_is_on_two_disks_and_reaches_nodes_that_come_later as scenario;

    #[tokio::test]
    async fn on_the_mesh() {
        scenario(super::mesh::MeshUnderTest::default()).await;
    }

    #[tokio::test]
    #[ignore = "needs nats-server: ./test nats"]
    async fn on_nats() {
        scenario(super::nats::NatsUnderTest::new().await).await;
    }
}
