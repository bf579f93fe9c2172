//! Shares the turns and the progress of apps with the other nodes.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::health::{AppConnection, AppNews, NodeFrame};
use chat_protocol::peer::Incarnation;
use chat_protocol::register::Register;
use chat_protocol::requests::TurnState;
use chat_protocol::{Uid, VersionVector, request};

use crate::shared::Shared;

pub(crate) fn app_turn(shared: &Arc<Shared>, app: &Uid, asked: request::AppTurn) -> TurnState {
    let nodes = (!shared.replicator().nodes().is_empty()).then(|| shared.candidates());
    let mut connection = AppConnection {
        id: asked.connection,
        node: shared.config.name.clone(),
        state: asked.state,
    };
    let done = save_app_progress(shared, app, &asked.done);
    let now = shared.steady();
    let mut feeds = lock(&shared.apps().feeds);
    let feed = feeds.of(app, now);
    feed.progress.merge(&done, asked.deliveries.clone());
    let was_active = feed
        .connections
        .active(now)
        .is_some_and(|active| active.id == connection.id);
    let state = feed
        .connections
        .ask(app, connection.clone(), nodes.as_ref(), now);
    connection.state = state;
    // The successor's node may have missed earlier frames.
    let mut news = if was_active && state == TurnState::Closed {
        feed.whole_news(app, None)
    } else {
        Vec::new()
    };
    drop(feeds);
    news.push(AppNews {
        app: app.clone(),
        done,
        deliveries: asked.deliveries,
        connection: Some(connection),
    });
    for news in news {
        shared.health.peers.send_to_all(&NodeFrame::App(news));
    }
    state
}

/// Returns all that the app has handled, as far as it is in memory. It does not wait for the disk, so a node with a full
/// disk still gives out events.
pub(crate) fn save_app_progress(
    shared: &Arc<Shared>,
    app: &Uid,
    done: &VersionVector,
) -> VersionVector {
    // Each log that a faulty client has made up would add a row on all nodes.
    let done = done.restricted_to(&shared.store.held());
    let now = shared.steady();
    let mut feeds = lock(&shared.apps().feeds);
    let progress = &mut feeds.of(app, now).progress;
    let rows = Register::app_progress(app).rows(progress.done(), &done);
    progress.merge(&done, Vec::new());
    let done = progress.done().clone();
    drop(feeds);
    shared.save_soon(rows);
    done
}

pub(crate) fn hear_app_news(shared: &Shared, from: Incarnation, news: AppNews) {
    let app = news.app.clone();
    let now = shared.steady();
    let mut feeds = lock(&shared.apps().feeds);
    if !feeds.hear(news, now) {
        return;
    }
    // A node speaks only for its own connections, so that a dead one is not kept alive by hearsay.
    let feed = feeds.of(&app, now);
    let own = feed
        .connections
        .active(now)
        .filter(|active| active.node == shared.config.name);
    let answers = feed.whole_news(&app, own);
    drop(feeds);
    for answer in answers {
        shared.health.peers.send(from, &NodeFrame::App(answer));
    }
}
