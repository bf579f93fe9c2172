//! `/admin` in the real terminal client, on a screen of 80 by 24.

use super::*;
use crate::support::terminal::{HomeDir, Terminal};

const UP: &str = "\x1b[A";
const DOWN: &str = "\x1b[B";

pub(super) fn as_olga(team: &Team, home: &HomeDir) -> Terminal {
    let mut terminal = Terminal::start(home, "olga", &[team.node.node.listen], (80, 24));
    terminal.wait_for_text("password");
    terminal.say(PASSWORD);
    terminal.wait_for_text("design");
    terminal
}

/// Moves the selection to the entry, and presses Enter. It steers by the screen, so first wait for the effect of
/// any keys that move the selection.
fn choose(terminal: &mut Terminal, label: &str) {
    let row_of = |screen: &str, starts: &[&str]| {
        screen
            .lines()
            .position(|line| starts.iter().any(|it| line.starts_with(it)))
    };
    let plain = format!("  {label}");
    let selected = format!("› {label}");
    terminal.wait_until(label, |screen| {
        row_of(screen, &[&plain, &selected]).is_some() && screen.contains("↑↓")
    });
    terminal.wait_idle();
    while row_of(&terminal.screen(), &[&selected]).is_none() {
        let at = row_of(&terminal.screen(), &["› "]);
        terminal.press(
            if at.is_some() && at < row_of(&terminal.screen(), &[&plain]) {
                DOWN
            } else {
                UP
            },
        );
        terminal.wait_until("the selection moves", |screen| {
            row_of(screen, &["› "]).is_some_and(|now| Some(now) != at)
        });
    }
    terminal.press_enter_anew();
}

#[tokio::test(flavor = "multi_thread")]
async fn an_owner_bans_a_leaver_and_replaces_their_webhook() {
    let mut team = Team::start().await;
    let home = HomeDir::new();
    apply(&mut team.bob, new_app("pager", "webhook", &["ops"])).await;
    let mut olga = as_olga(&team, &home);
    olga.say("/admin");
    for label in ["bob", "Ban", "Continue", "Ban bob", "Replace pager…"] {
        choose(&mut olga, label);
    }
    olga.wait_for_text("Replace pager?");
    choose(&mut olga, "Replace pager");
    olga.wait_for_text("/hook/app-");
    choose(&mut olga, "Done");
    olga.wait_for_text("banned");
    assert_eq!(
        names(&mut team.olga, "apps", "creator:olga").await,
        ["pager"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_form_keeps_its_input_after_an_error() {
    let mut team = Team::start().await;
    let home = HomeDir::new();
    let mut olga = as_olga(&team, &home);
    olga.say("/admin invitations");
    choose(&mut olga, "Invite an external");
    olga.press("design\t1 mon");
    olga.wait_for_text("1 mon");
    choose(&mut olga, "Continue");
    olga.wait_for_text("cannot read the last day");
    olga.press(&(UP.repeat(3) + "th"));
    olga.wait_for_text("1 month");
    for label in ["Continue", "Create invitation"] {
        choose(&mut olga, label);
    }
    olga.wait_for_text("#code=");
    assert_eq!(
        rows(&mut team.olga, "invitations", "kind:external").await[0]["rooms"],
        json!(["design"])
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sentence_does_not_confirm_the_replacement_of_an_app() {
    let mut team = Team::start().await;
    let home = HomeDir::new();
    apply(&mut team.bob, new_app("pager", "webhook", &["ops"])).await;
    let mut olga = as_olga(&team, &home);
    olga.say("/app pager ops");
    olga.wait_for_text("pager was created by bob");
    olga.press(DOWN);
    olga.say("yes, do it");
    olga.wait_until("the question closes", |screen| {
        !screen.contains("Replace pager?")
    });
    assert_eq!(
        names(&mut team.olga, "apps", "creator:bob").await,
        ["pager"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invitation_with_a_last_day_does_not_admit_a_full_member() {
    let mut team = Team::start().await;
    let home = HomeDir::new();
    let mut olga = as_olga(&team, &home);
    olga.say("/invite design until 2099-01-31");
    olga.wait_for_text("no room until");
    assert!(rows(&mut team.olga, "invitations", "").await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn typed_commands_ask_before_they_change_somebodys_access() {
    let mut team = Team::start().await;
    for (line, button, filter) in [
        (
            "/role bob administrator",
            "Make bob an administrator",
            "role:administrator",
        ),
        ("/ban bob", "Ban bob", "status:banned"),
    ] {
        let home = HomeDir::new();
        let mut olga = as_olga(&team, &home);
        olga.say(line);
        olga.wait_for_text(button);
        assert!(names(&mut team.olga, "people", filter).await.is_empty());
        choose(&mut olga, button);
        olga.wait_for_text("Done");
        assert_eq!(names(&mut team.olga, "people", filter).await, ["bob"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_typed_reset_asks_first_and_then_shows_its_link() {
    let team = Team::start().await;
    let home = HomeDir::new();
    let mut olga = as_olga(&team, &home);
    olga.say("/reset bob");
    choose(&mut olga, "Create reset link");
    olga.wait_for_text("#code=");
}
