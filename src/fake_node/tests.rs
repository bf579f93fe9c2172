//! Replays the transcripts of a real node against the fake one.

#[path = "../../tests/cases/transcripts/transcript.rs"]
mod transcript;

use std::path::Path;

use serde_json::{Value, json};

use self::transcript::{Bindings, Step};
use super::{FakeNode, Person, REQUESTS, handler, kind, origin, uid};

/// Returns the transcripts in which the fake knows all of alice's requests.
fn transcripts() -> Vec<Vec<Step>> {
    let mut all = transcript::read_all(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
    all.retain(|steps| requests_of_alice(steps).all(|request| handler(&request).is_some()));
    all
}

fn requests_of_alice(steps: &[Step]) -> impl Iterator<Item = Value> {
    let steps = steps.iter().filter(|step| step.user == "alice");
    steps.map(|step| serde_json::from_str(&step.request).unwrap())
}

fn act_as_bob(node: &mut FakeNode, request: &Value) {
    match (kind(request), request["room"].as_str()) {
        ("user_join", _) => drop(node.people.insert("bob".to_owned(), Person::Guest)),
        ("password", _) => drop(node.people.insert("bob".to_owned(), Person::Member)),
        ("join", Some(room)) => node.enter("bob", room),
        ("send", Some(room)) => drop(node.send("bob", &room.replace("@alice", "@bob"), request)),
        _ => panic!("bob cannot send {request}"),
    }
}

#[test]
fn the_fake_node_answers_as_the_transcripts_say() {
    for steps in transcripts() {
        let mut node = FakeNode::default();
        let mut bindings = Bindings::default();
        bindings.bind("origin", origin().as_str());
        for step in steps {
            bindings.bind(&step.user, uid(&step.user).as_str());
            let request = bindings.fill(&step.request);
            match step.user.as_str() {
                "alice" => node.handle_request(&request),
                _ => act_as_bob(&mut node, &request),
            }
            let frames = node
                .outgoing
                .drain(..)
                .map(|it| serde_json::from_slice(&it.encode()).unwrap());
            if let Err(difference) = bindings.check(&step, &Vec::from_iter(frames)) {
                panic!("{difference}");
            }
        }
    }
}

#[test]
fn each_request_of_the_fake_node_occurs_in_a_transcript() {
    let replayed = Vec::from_iter(transcripts().iter().flat_map(|it| requests_of_alice(it)));
    for (name, ..) in REQUESTS {
        assert!(replayed.iter().any(|it| kind(it) == *name), "{name}");
    }
}

#[test]
#[should_panic(expected = "the fake node does not know")]
fn an_unknown_request_fails_the_test() {
    FakeNode::default().handle_request(&json!({"type": "bots"}));
}

#[test]
fn a_transcript_rejects_missing_invented_and_wrong_frames_and_fields() {
    let step = Step {
        place: String::new(),
        user: String::new(),
        request: String::new(),
        frames: vec![json!({"key": "$string", "times": ["$t1", "$t1"]}).to_string()],
    };
    let right = json!({"key": "k", "times": [1, 1]});
    for (frames, is_accepted) in [
        (json!([right]), true),
        (json!([]), false),
        (json!([right, right]), false),
        (json!([{"times": [1, 1]}]), false),
        (json!([{"key": "k", "times": [1, 1], "more": false}]), false),
        (json!([{"key": 1, "times": [1, 1]}]), false),
        (json!([{"key": "k", "times": [1, 2]}]), false),
        (json!([{"key": "k", "times": [1, 1, 1]}]), false),
    ] {
        let result = Bindings::default().check(&step, frames.as_array().unwrap());
        assert_eq!(result.is_ok(), is_accepted, "{frames}");
    }
}
