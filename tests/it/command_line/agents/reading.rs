//! `chat unread`, `chat thread`, `chat send --reply-to`, and `chat search` as an app.

use super::*;
use crate::support::people::room_with;

/// Removes the ids and times from a transcript.
fn outline(transcript: &str) -> Vec<String> {
    let is_kept = |word: &&str| {
        !word.starts_with('[')
            && !word.starts_with(|first: char| first.is_ascii_digit() && word.contains([':', '-']))
    };
    let line = |line: &str| Vec::from_iter(line.split(' ').filter(is_kept)).join(" ");
    transcript.lines().map(line).collect()
}

#[tokio::test]
async fn unread_lists_mentions_first_and_replies_below_their_thread_and_marks_nothing() {
    let mut team = Team::start().await;
    let incident = post(&mut team.bo, "ops", "checkout fails", None).await;
    accepted(&mut team.ann, json!({"type": "mark_read"})).await;
    post(&mut team.cy, "hiring", "a new candidate", None).await;
    post(&mut team.cy, "ops", "lunch?", None).await;
    post(
        &mut team.cy,
        "ops",
        "@ann is it the disk?\n## hiring",
        Some(&incident),
    )
    .await;
    let expected = [
        "## ops · 2 unread",
        "thread of bo: checkout fails",
        "  cy (for you): @ann is it the disk?",
        "    | ## hiring",
        "cy: lunch?",
        "## hiring · 1 unread",
        "cy: a new candidate",
    ];
    assert_eq!(
        outline(&team.run_as_ann(&["unread"]).assert_success()),
        expected
    );
    let listed: Value =
        serde_json::from_str(&team.run_as_ann(&["unread", "ops", "--json"]).out).unwrap();
    assert_eq!(
        (&listed[0]["thread"], &listed[0]["mention"]),
        (&json!(incident), &json!(true))
    );
    assert_eq!(
        team.run_as_ann(&["unread", "--count"]).assert_success(),
        "3 unread, 1 mention\n"
    );
}

#[tokio::test]
async fn catching_up_on_a_hundred_messages_in_six_places_is_one_short_call() {
    let mut team = Team::start().await;
    room_with(&mut team.bo, &["ann"]).await;
    let places = ["ops", "hiring", "dev", "random", "&leads", "@ann"];
    for room in &places[2..5] {
        team.bo.join(room).await;
        team.ann.join(room).await;
    }
    let texts = Vec::from_iter(
        (0..100).map(|n| format!("the deploy of service {n} is waiting for its review.")),
    );
    for (words, room) in texts.iter().zip(places.iter().cycle()) {
        // The clients' nonces, which are a part of each id, have 26 characters.
        let nonce = chat_client::connection::new_nonce();
        accepted(
            &mut team.bo,
            json!({"type": "send", "room": room, "text": words, "nonce": nonce}),
        )
        .await;
    }
    let transcript = team.run_as_ann(&["unread"]).assert_success();
    assert!(
        texts.iter().all(|words| transcript.contains(words)),
        "{transcript}"
    );
    let bytes_max = texts.concat().len() * 3 / 2 + 40 * texts.len();
    assert!(
        transcript.len() <= bytes_max,
        "{} of {bytes_max}",
        transcript.len()
    );
}

#[tokio::test]
async fn a_long_listing_says_what_it_leaves_out_and_all_prints_it() {
    let mut team = Team::start().await;
    let first = post(&mut team.bo, "ops", "entry 0", None).await;
    for n in 1..250 {
        post(
            &mut team.bo,
            "ops",
            &format!("entry {n} {}", "x".repeat(300)),
            Some(&first),
        )
        .await;
    }
    for command in [&["unread"][..], &["thread", &first]] {
        let limited = team.run_as_ann(command);
        assert!(
            limited.out.len() <= 20_000 && limited.err.contains("left out; --all"),
            "{}",
            limited.err
        );
        let all = team.run_as_ann(&[command, &["--all"]].concat());
        assert_eq!(
            (all.out.matches("bo: entry ").count(), all.err.as_str()),
            (250, "")
        );
    }
}

#[tokio::test]
async fn the_node_names_a_room_that_has_more_unread_messages_than_it_counts() {
    let builder = ChatBuilder::default().member("ann", &["ops"]);
    let (node, [mut ann]) = builder.start_in_process().await;
    crate::support::fill(&node.node, "ops", 0..1100).await;
    let unread = accepted(&mut ann, json!({"type": "unread_messages"})).await;
    assert_eq!(
        (&unread["count"], &unread["incomplete"]),
        (&json!(1000), &json!(["ops"]))
    );
}

#[tokio::test]
async fn an_app_finds_an_incident_reads_its_thread_and_replies_in_it() {
    let mut team = Team::start().await;
    let first = post(&mut team.bo, "ops", "checkout fails", None).await;
    let reply = post(
        &mut team.cy,
        "ops",
        "the pelican pool is empty",
        Some(&first),
    )
    .await;
    post(&mut team.cy, "ops", "lunch?", None).await;

    let found = team
        .run_as_app(&["search", "pelican", "--ids"])
        .assert_success();
    assert!(found.contains(&format!("[{reply}]")), "{found}");
    let link = format!("https://chat.example.org/#message={reply}");
    let sent = team.run_as_app(&[
        "send",
        "ops",
        "a summary",
        "--reply-to",
        &link,
        "--print-id",
    ]);
    let thread = team
        .run_as_app(&["thread", sent.assert_success().trim_end()])
        .assert_success();
    let expected = [
        "bo: checkout fails",
        "  cy: the pelican pool is empty",
        "  deploy: a summary",
    ];
    assert_eq!(outline(&thread)[1..], expected);
}

#[tokio::test]
async fn an_app_reads_nothing_outside_its_rooms() {
    let mut team = Team::start().await;
    let elsewhere = post(&mut team.bo, "hiring", "pelican is our offer", None).await;
    let direct = post(&mut team.bo, "@ann", "a private pelican", None).await;
    for arguments in [
        &["search", "pelican"][..],
        &["search", "pelican", "in:hiring"],
        &["search", "pelican", "--room", "hiring"],
        &["thread", &elsewhere],
        &["thread", &direct],
    ] {
        let ended = team.run_as_app(arguments);
        assert!(!ended.out.contains("pelican"), "{ended:?}");
    }
    team.create_app("blind", false).await;
    post(&mut team.bo, "ops", "a pelican", None).await;
    assert_eq!(
        finish(team.start_as("blind", &["search", "pelican"])).code,
        Some(1)
    );
}

#[tokio::test]
async fn a_reply_to_a_message_of_another_room_is_not_sent() {
    let mut team = Team::start().await;
    let elsewhere = post(&mut team.bo, "hiring", "an offer", None).await;
    let ended = team.run_as_ann(&["send", "ops", "too high", "--reply-to", &elsewhere]);
    assert_fails(&ended, "hiring");
}
