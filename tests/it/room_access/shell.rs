//! `chat room`, `chat external` and `chat invite --external`.

use crate::programs::{Workspace, path_str};

#[test]
fn an_operator_tidies_rooms_and_invites_an_external_member() {
    let place = Workspace::new();
    let node = place.node("n1", &[]);
    let data = place.path("n1");
    let address = node.address();
    let operator = |line: &str| {
        place.run(
            "chat",
            &[
                &Vec::from_iter(line.split(' '))[..],
                &["--data", path_str(&data)],
            ]
            .concat(),
        )
    };
    let script = |line: &str| {
        place.run(
            "chat",
            &[&Vec::from_iter(line.split(' '))[..], &["--node", &address]].concat(),
        )
    };
    script("send --room desgin logo").assert_success();
    operator("hook ci --room desgin").assert_success();

    let renamed = operator("room rename desgin design").assert_success();
    assert_eq!(
        renamed,
        "the room is called design, and can still be reached as desgin\n"
    );
    script("send --room desgin colours").assert_success();
    let asked = operator("room archive design");
    assert!(
        asked.out.contains("would stop these apps and webhooks: ci"),
        "{}",
        asked.out
    );
    assert!(
        asked.code == Some(1) && asked.err.contains("--yes"),
        "{}",
        asked.err
    );
    operator("room archive design --yes").assert_success();
    assert_eq!(operator("room archived").assert_success(), "design\n");
    script("send --room design more").assert_error(1, &["design is archived"]);
    for line in ["tail --room desgin", "export", "export --room desgin"] {
        let read = script(line).assert_success();
        assert!(
            read.contains("logo") && read.contains("colours"),
            "{line}: {read}"
        );
    }
    operator("room unarchive desgin").assert_success();

    operator("invite design --external").assert_error(1, &["invite-only"]);
    operator("invite-only").assert_success();
    operator("invite &leads").assert_error(2, &["public rooms only"]);
    let invitation = operator("invite design --external --until 2099-03-31").assert_success();
    assert!(
        invitation.contains("who sees only design, until 2099-03-31 23:59"),
        "{invitation}"
    );
    assert_eq!(
        operator("external").assert_success(),
        "there are no external members\n"
    );
}
