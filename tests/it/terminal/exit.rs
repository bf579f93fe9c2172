//! Tests that the terminal client restores the terminal, however it exits.

use crate::support::TestNode;
use crate::support::terminal::{HomeDir, Terminal};

const F12: &str = "\x1b[24~";

#[tokio::test(flavor = "multi_thread")]
async fn a_panic_in_any_thread_restores_the_terminal_and_is_reported() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    for place in ["here", "task"] {
        let variables = [("CHAT_TUI_PANIC", place)];
        let at = [node.node.listen];
        let mut alice = Terminal::start_with(&home, "alice", &at, (80, 24), &variables);
        alice.wait_for_text("connected to n1");
        assert!(alice.vt_screen().alternate_screen() && !alice.is_restored());
        alice.press(F12);
        let status = alice.wait_exit();
        assert!(!status.success(), "{place}: {status:?}");
        assert!(alice.is_restored(), "{place}:\n{}", alice.screen());
        assert!(
            alice.screen().contains("as asked for"),
            "{place}:\n{}",
            alice.screen()
        );
        assert!(
            !alice.screen().contains("#lobby"),
            "{place}:\n{}",
            alice.screen()
        );
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_signal_restores_the_terminal_even_during_a_paste_or_dialog() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    for (signal, keys) in [
        ("TERM", "\x0b"),
        ("HUP", "\x1bOP"),
        ("INT", "half a line"),
        ("TERM", "\x1b[200~half a paste"),
    ] {
        let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
        alice.wait_for_text("connected to n1");
        alice.press(keys);
        alice.signal(signal);
        assert!(alice.wait_exit().success(), "{signal}");
        assert!(
            alice.is_restored(),
            "{signal} after {keys:?}:\n{}",
            alice.screen()
        );
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_suspended_client_redraws_the_screen_when_it_resumes() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.press("half a line");
    alice.wait_for_text("> half a line");
    alice.signal("STOP");
    // Simulates the shell, which writes to the screen while the client is stopped.
    alice.write_foreign("\x1b[2J\x1b[Hfg");
    alice.signal("CONT");
    alice.wait_for_text("> half a line");
    alice.wait_for_text("#lobby");
    assert!(!alice.screen().contains("fg"), "{}", alice.screen());
    node.stop().await;
}
