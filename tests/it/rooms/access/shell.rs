//! `chat room` and `chat invitation create --external`.

use crate::support::programs::{Workspace, path_str};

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
    operator("app create ci --room desgin --webhook").assert_success();

    let renamed = operator("room rename desgin design").assert_success();
    assert_eq!(renamed, "The room is named design now.\n");
    script("send --room desgin colours").assert_success();
    let asked = operator("room archive design");
    assert_eq!(asked.code, Some(2));
    for words in ["will stop there: ci", "--yes"] {
        assert!(asked.err.contains(words), "{asked:?}");
    }
    operator("room archive design --yes").assert_success();
    assert!(
        operator("room list --archived")
            .assert_success()
            .contains("\ndesign ")
    );
    script("send --room design more").assert_error(1, &["design is archived"]);
    for line in ["tail --room desgin", "export", "export --room desgin"] {
        let read = script(line).assert_success();
        assert!(
            read.contains("logo") && read.contains("colours"),
            "{line}: {read}"
        );
    }
    operator("room unarchive desgin").assert_success();

    operator("invitation create --room design --external --yes").assert_error(1, &["invite-only"]);
    operator("team set --access invite-only").assert_success();
    operator("invitation create --room &leads --yes").assert_error(1, &["not a public room"]);
    let invitation = operator("invitation create --room design --external --until 2099-03-31");
    for words in ["see only design", "until the end of 2099-03-31"] {
        assert!(invitation.err.contains(words), "{invitation:?}");
    }
    invitation.assert_success();
    assert_eq!(
        operator("user list --role external --json").assert_success(),
        "[]\n"
    );
}
