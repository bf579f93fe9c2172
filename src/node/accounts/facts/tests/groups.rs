//! Groups whose rotation goes on at a node that is cut off.

use chat_protocol::fact::on_call::{ScheduleChange, ScheduleEdit};

use super::*;

fn on_call(person: &str, handover: bool) -> Vec<Change> {
    let name = "oncall".to_owned();
    let members = vec![uid(person)];
    vec![Change::Group {
        name,
        members,
        handover,
    }]
}

#[test]
fn a_later_handover_that_has_not_heard_of_the_rotations_end_changes_nothing() {
    let mut cluster = Cluster::with_people(2);
    let stop = ScheduleChange {
        group: "oncall".to_owned(),
        at: Ts(cluster.now),
        edit: ScheduleEdit::Stop,
    };
    cluster.at_machine(0, vec![Change::Schedule(Box::new(stop))]);
    cluster.at_machine(0, on_call("anna", false));
    cluster.at_machine(1, on_call("bob", true));
    cluster.sync_all();
    for node in 0..2 {
        assert_eq!(
            cluster
                .accounts(node)
                .groups
                .members_at("oncall", Ts(i64::MAX)),
            [uid("anna")]
        );
    }
}
