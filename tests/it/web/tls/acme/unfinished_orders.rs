//! Orders that fail or are interrupted half-way must not use up the authority's limits. A stub stands for it.

use std::sync::{Arc, Mutex};

use axum::http::{StatusCode, Uri};
use axum::{Json, Router};
use serde_json::json;
use tokio::net::TcpListener;

use super::{ChatUp, HOST};
use crate::support::cluster::wait_until;
use crate::support::programs::Workspace;
use crate::support::reusable_address;

#[derive(Clone, Copy)]
enum Fault {
    Silence,
    BadNonce,
}

/// An authority that accepts every name, and has a fault at one path.
struct Authority {
    url: String,
    paths: Arc<Mutex<Vec<String>>>,
}

impl Authority {
    async fn start(faulty: &'static str, fault: Fault) -> Authority {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let paths = Arc::new(Mutex::new(Vec::new()));
        let at = url.clone();
        let seen = Arc::clone(&paths);
        let answer = move |uri: Uri| async move {
            seen.lock().unwrap().push(uri.path().to_owned());
            let headers = [
                ("replay-nonce", "AAAA".to_owned()),
                ("location", format!("{at}/made")),
                ("content-type", "application/problem+json".to_owned()),
            ];
            let (status, body) = match (uri.path() == faulty, fault) {
                (true, Fault::Silence) => std::future::pending().await,
                (true, Fault::BadNonce) => (
                    StatusCode::BAD_REQUEST,
                    json!({"type": "urn:ietf:params:acme:error:badNonce"}),
                ),
                // One document serves as directory, account and order.
                (false, _) => (
                    StatusCode::OK,
                    json!({
                        "newNonce": format!("{at}/nonce"), "newAccount": format!("{at}/account"),
                        "newOrder": format!("{at}/order"), "finalize": format!("{at}/finalize"),
                        "status": "ready", "authorizations": [],
                    }),
                ),
            };
            (status, headers, Json(body))
        };
        let router = Router::new().fallback(answer);
        tokio::spawn(async move { axum::serve(listener, router).await });
        Authority { url, paths }
    }

    fn chat(&self, space: &Workspace) -> ChatUp {
        ChatUp::start(space, HOST, reusable_address(), |chat| {
            chat.args(["--acme-directory", &format!("{}/dir", self.url)]);
        })
    }

    fn count(&self, path: &str) -> usize {
        let paths = self.paths.lock().unwrap();
        paths.iter().filter(|seen| *seen == path).count()
    }
}

/// Returns the hours until the next try, rounded.
fn hours_in(line: &str) -> u32 {
    let (_, rest) = line.split_once("The next try is in ").expect(line);
    let minutes: u32 = rest.split(' ').next().unwrap().parse().unwrap();
    (minutes + 30) / 60
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_nonce_starts_over_only_before_finalize_and_costs_no_certificate() {
    // The library tries each request three times.
    for (faulty, tries, hours) in [("/order", 6, 0), ("/finalize", 3, 0)] {
        let authority = Authority::start(faulty, Fault::BadNonce).await;
        let space = Workspace::new();
        let chat = authority.chat(&space);
        let failure = chat.logged("there is no certificate").await;
        assert!(failure.contains("badNonce"), "{failure}");
        assert_eq!(
            (authority.count(faulty), hours_in(&failure)),
            (tries, hours)
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bridge_that_is_killed_during_an_order_pauses_at_its_next_start() {
    for (faulty, hours) in [("/order", 0), ("/finalize", 6)] {
        let authority = Authority::start(faulty, Fault::Silence).await;
        let space = Workspace::new();
        let chat = authority.chat(&space);
        wait_until("the order hangs", async || authority.count(faulty) == 1).await;
        chat.program.kill();
        let chat = authority.chat(&space);
        let failure = chat.logged("was stopped during the last order").await;
        assert_eq!((authority.count("/order"), hours_in(&failure)), (1, hours));
    }
}
