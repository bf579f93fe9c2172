//! Tries each cell of the table "What revokes sessions, keys and tokens" of `docs/reference/ACCESS.md`. Each test is one column: ann has every
//! kind of credential, the occasion comes, and the test tries each credential.

use chat_node::{Config, Node, Tuning};
use chat_protocol::time::{DAY, micros};

use super::*;
use crate::files::at_node;
use crate::paging::calendar::calendar_link;
use crate::sign_in::ssh_keys::KEY;
use crate::support::people::{LEADS, at_shell, room_with};
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::push_service::Service;
use crate::support::web::{Response, read_response};
use crate::support::{config, test_secret_text};

const FIRST_LINK: &str = "single sign-on that created the account";
const PASSWORD_LINK: &str = "single sign-on that was connected with the password";

struct Scene {
    node: RunningProgram,
    space: Workspace,
    /// The letter of the present secret.
    secret: u8,
    /// How long a sign-on lasts.
    days: u32,
    /// The owner.
    olga: Client,
    /// Ann, and fay, whose account single sign-on has made. The occasion comes for both.
    people: [Client; 2],
    /// Ann's present password.
    password: &'static str,
    credentials: Credentials,
}

/// Ann's credentials, apart from the token of her first device.
struct Credentials {
    token: Value,
    cookie: String,
    /// A file that only members of the private room may read.
    file: String,
    service: Service,
    authenticator: Authenticator,
    sign_in_code: Value,
    own_invitation: Value,
    shared_invitation: Value,
    /// The tokens of an app that reads, and of webhooks of a private and of an open room.
    apps: [Value; 3],
    calendar_link: String,
}

fn start_node(space: &Workspace, secret: u8, more: &[&str]) -> RunningProgram {
    let file = space.path(&format!("secret-{secret}"));
    std::fs::write(&file, test_secret_text(secret)).unwrap();
    let usual = [
        "--secret-file",
        path_str(&file),
        "--push-allow",
        "127.0.0.0/8",
        "--notify-waits",
        "idle=0,active=0,settle=0,room=0,test=0",
    ];
    space.node("n1", &[&usual, more].concat())
}

/// Lets ann and fay sign on two days ago. Returns their tokens, and the invitation by which ann came.
async fn two_days_ago(space: &Workspace, days: u32) -> ([Value; 2], Value) {
    let folder = tempfile::tempdir().unwrap();
    let config = Config {
        data: space.path("n1"),
        ..config(&folder)
    };
    let tuning = Tuning {
        clock_error_us: -micros(2 * DAY),
        ..Tuning::default()
    };
    let node = Node::start_built_in(config, tuning, &[]).await.unwrap();
    let at = node.listen;
    let data = space.path("n1");
    let mut olga = member(at, "olga").await;
    at_shell(
        &data,
        json!({"type": "rank", "user": "olga", "rank": "owner"}),
    )
    .await;
    let shared = json!({"type": "ticket", "for": "invite", "days": 7, "uses": 5});
    let shared = accepted(&mut olga, shared).await["ticket"].clone();
    let invited = json!({"ticket": shared, "name": "ann", "password": PASSWORD});
    let ann = connect(at, invited).await;
    let linking = json!({"name": "ann", "password": PASSWORD});
    ask_as_bridge(at, b's', sign_on("ann", days, linking)).await;
    let fay = ask_as_bridge(at, b's', sign_on("fay", days, json!({"name": "fay"}))).await;
    node.stop().await;
    ([ann.session["token"].clone(), fay["token"].clone()], shared)
}

async fn http(node: SocketAddr, head: &str) -> Response {
    read_response(at_node::begin(node, head, b"").await).await
}

async fn add_target(client: &mut Client, url: String) {
    let target = json!({"type": "notify_target", "kind": "ntfy", "url": url});
    accepted(client, target).await;
}

async fn new_ticket(client: &mut Client, purpose: &str) -> Value {
    accepted(client, json!({"type": "ticket", "for": purpose})).await["ticket"].clone()
}

impl Credentials {
    async fn make(node: SocketAddr, ann: &mut Client, shared_invitation: Value) -> Credentials {
        ann.join("lobby").await;
        room_with(ann, &["olga"]).await;
        let mut phone = connect(node, json!({"name": "ann", "password": PASSWORD})).await;
        let token = phone.session["token"].clone();
        let tie = json!({"ask": "ssh_key", "key": KEY, "token": token});
        assert_eq!(ask_as_bridge(node, b's', tie).await, json!({}));
        let bearer = format!("Authorization: Bearer {}", token.as_str().unwrap());
        let pass = http(node, &format!("POST /files/pass HTTP/1.1\r\n{bearer}")).await;
        let cookie = pass.header("set-cookie").unwrap().split(';').next();
        let service = Service::start().await;
        add_target(&mut phone, service.url("ann")).await;
        let mut apps = Vec::new();
        for (name, room, read) in [
            ("reader", "lobby", true),
            ("pager", LEADS, false),
            ("builds", "lobby", false),
        ] {
            let app = json!({"type": "app", "name": name, "rooms": [room], "read": read});
            apps.push(accepted(ann, app).await["token"].clone());
        }
        Credentials {
            token,
            cookie: cookie.unwrap().to_owned(),
            file: at_node::post(node, ann, LEADS, "a", b"the plan").await.path,
            service,
            authenticator: Authenticator::set_up(ann).await,
            sign_in_code: new_ticket(&mut phone, "device").await,
            own_invitation: new_ticket(ann, "invite").await,
            shared_invitation,
            apps: apps.try_into().unwrap(),
            calendar_link: calendar_link(ann, false).await,
        }
    }
}

impl Scene {
    async fn new(days: u32) -> Scene {
        let space = Workspace::new();
        let ([ann, fay], shared_invitation) = two_days_ago(&space, days).await;
        let node = start_node(&space, b's', &[]);
        let at = node.address().parse().unwrap();
        let mut olga = connect(at, json!({"name": "olga", "password": PASSWORD})).await;
        let rank = json!({"type": "rank", "user": "ann", "rank": "administrator"});
        accepted(&mut olga, rank).await;
        let mut ann = connect(at, json!({"token": ann})).await;
        let credentials = Credentials::make(at, &mut ann, shared_invitation).await;
        Scene {
            people: [ann, connect(at, json!({"token": fay})).await],
            node,
            space,
            secret: b's',
            days,
            olga,
            password: PASSWORD,
            credentials,
        }
    }

    fn address(&self) -> SocketAddr {
        self.node.address().parse().unwrap()
    }

    async fn both_request(&mut self, request: Value) {
        for person in &mut self.people {
            accepted(person, request.clone()).await;
        }
    }

    async fn both_change_their_password(&mut self) {
        let change = json!({"type": "password", "old": PASSWORD, "new": NEW_PASSWORD});
        accepted(&mut self.people[0], change).await;
        let first = json!({"type": "password", "new": NEW_PASSWORD});
        accepted(&mut self.people[1], first).await;
        self.password = NEW_PASSWORD;
    }

    /// Makes the operator's request about each of the two, and returns the answers.
    async fn for_both(&self, mut request: Value) -> Vec<Value> {
        let mut answers = Vec::new();
        for name in ["ann", "fay"] {
            request["user"] = json!(name);
            let answer = at_shell(&self.space.path("n1"), request.clone()).await;
            assert_ne!(answer["type"], "error", "{answer}");
            answers.push(answer);
        }
        answers
    }

    async fn sign_on(&self, subject: &str, choice: Value) -> Value {
        let question = sign_on(subject, self.days, choice);
        ask_as_bridge(self.address(), self.secret, question).await
    }

    async fn lets_in(&self, fields: Value) -> bool {
        try_join(self.address(), fields).await["type"] == "session"
    }

    async fn lets_ann_in(&self, password: &str, code: &str) -> bool {
        let fields = json!({"name": "ann", "password": password});
        try_with_code(self.address(), code, fields).await["uid"] == self.people[0].session["uid"]
    }

    async fn invites(&self, ticket: &Value, name: &str) -> bool {
        self.lets_in(json!({"ticket": ticket, "name": name, "password": PASSWORD}))
            .await
    }

    async fn app_sends(&self, token: &Value, room: &str) -> bool {
        let mut app = Client::connect(self.address()).await;
        let send = json!({"type": "send", "room": room, "text": "done"});
        sign_in(&mut app, json!({"token": token})).await["type"] == "session"
            && app.request(json!({"type": "join", "room": room})).await["type"] != "error"
            && app.request(send).await["type"] == "sent"
    }

    /// A newcomer writes to ann, and then twice to olga, whose pushes show that ann's would have come.
    async fn is_ann_notified(&mut self) -> bool {
        let service = &self.credentials.service;
        add_target(&mut self.olga, service.url("olga")).await;
        let name = format!("sender{}", jiff::Timestamp::now().as_microsecond());
        let mut sender = connect(self.address(), json!({"name": name})).await;
        let to_ann = json!({"type": "send", "room": "@ann", "text": "are you there?"});
        sender.request(to_ann).await;
        let mut is_notified = false;
        for _ in 0..2 {
            sender.say("@olga", "is ann there?").await;
            loop {
                let push = service.take().await;
                // While her target still worked, the chat itself has told her of the second factor.
                let is_by_chat = push.query("title").as_deref() == Some("alarms");
                is_notified |= push.topic() == "ann" && !is_by_chat;
                if push.topic() == "olga" {
                    break;
                }
            }
        }
        is_notified
    }

    async fn works(&mut self, row: &str) -> bool {
        let at = self.address();
        let credentials = &self.credentials;
        match row {
            "tokens of other devices" => self.lets_in(json!({"token": credentials.token})).await,
            "file cookies" => {
                let head = format!(
                    "GET {} HTTP/1.1\r\nCookie: {}",
                    credentials.file, credentials.cookie
                );
                http(at, &head).await.status == 200
            }
            "SSH keys" => {
                let question = json!({"ask": "ssh_key", "key": KEY});
                let found = ask_as_bridge(at, self.secret, question).await;
                found["token"].is_string() && self.lets_in(found).await
            }
            "notification devices and addresses" => self.is_ann_notified().await,
            "the old password" => {
                let code = self.credentials.authenticator.recovery_code();
                self.lets_ann_in(PASSWORD, &code).await
            }
            "the authenticator app's seed" => {
                let code = credentials.authenticator.next_code();
                self.lets_ann_in(self.password, &code).await
            }
            PASSWORD_LINK => self.sign_on("ann", Value::Null).await["token"].is_string(),
            FIRST_LINK => self.sign_on("fay", Value::Null).await["token"].is_string(),
            "sign-in codes and reset links" => {
                self.lets_in(json!({"ticket": credentials.sign_in_code}))
                    .await
            }
            "invitations that the person created" => {
                self.invites(&credentials.own_invitation, "ivo").await
            }
            "shared invitations that the person knows" => {
                self.invites(&credentials.shared_invitation, "sam").await
            }
            "apps that read" => self.app_sends(&credentials.apps[0], "lobby").await,
            "webhooks of private rooms" => self.app_sends(&credentials.apps[1], LEADS).await,
            "webhooks of public rooms" => self.app_sends(&credentials.apps[2], "lobby").await,
            "the calendar link" => {
                let file = credentials.calendar_link.strip_prefix("calendar/").unwrap();
                let question = json!({"ask": "calendar", "token": file.strip_suffix(".ics")});
                ask_as_bridge(at, self.secret, question).await["ics"].is_string()
            }
            _ => panic!("no test tries the row \"{row}\""),
        }
    }

    /// Checks that exactly the credentials work whose cell is `stays`. After `undo`, those that pause must work again.
    async fn assert_column(mut self, column: &str, undo: Option<Value>) {
        let mut wanted = cells_of(column);
        let mut seen = Vec::new();
        // A sign-on ends a lapse, so it is tried last.
        wanted.sort_by_key(|(row, _)| [FIRST_LINK, PASSWORD_LINK].contains(row));
        for (row, _) in &wanted {
            let works = self.works(row).await;
            seen.push((*row, if works { "stays" } else { "revoked" }));
        }
        if let Some(request) = undo {
            self.for_both(request).await;
        }
        if wanted.iter().any(|(_, cell)| *cell == "paused") {
            for (row, cell) in &mut seen {
                if *cell == "revoked" && self.works(row).await {
                    *cell = "paused";
                }
            }
        }
        seen.retain(|cell| !wanted.contains(cell));
        assert_eq!(seen, [], "the manual's column \"{column}\" says otherwise");
    }
}

/// Returns the title of each row in the manual, with its cell in this column.
fn cells_of(column: &str) -> Vec<(&'static str, &'static str)> {
    let lines = include_str!("../../../../docs/reference/ACCESS.md").lines();
    let table = lines.skip_while(|line| !line.starts_with("| | sign-out |"));
    let table = table.take_while(|line| line.starts_with('|'));
    let rows = Vec::from_iter(table.map(|line| Vec::from_iter(line.split('|').map(str::trim))));
    let at = rows[0].iter().position(|title| *title == column).unwrap();
    rows[2..].iter().map(|row| (row[1], row[at])).collect()
}

#[tokio::test]
async fn signing_out_the_other_devices() {
    let mut scene = Scene::new(14).await;
    scene
        .both_request(json!({"type": "sign_out", "others": true}))
        .await;
    scene.assert_column("sign-out", None).await;
}

#[tokio::test]
async fn a_new_password() {
    let mut scene = Scene::new(14).await;
    scene.both_change_their_password().await;
    scene.assert_column("new password", None).await;
}

#[tokio::test]
async fn a_reset_link() {
    let mut scene = Scene::new(14).await;
    let reset = json!({"type": "ticket", "for": "password"});
    let code = scene.credentials.authenticator.recovery_code();
    for link in scene.for_both(reset).await {
        let fields = json!({"ticket": link["ticket"], "password": NEW_PASSWORD});
        let session = try_with_code(scene.address(), &code, fields).await;
        assert_eq!(session["type"], "session", "{session}");
    }
    scene.password = NEW_PASSWORD;
    scene.assert_column("reset link", None).await;
}

#[tokio::test]
async fn securing_the_account() {
    let mut scene = Scene::new(14).await;
    scene.both_change_their_password().await;
    scene.both_request(json!({"type": "end_access"})).await;
    scene.assert_column("secure", None).await;
}

#[tokio::test]
async fn a_ban() {
    let scene = Scene::new(14).await;
    scene.for_both(json!({"type": "remove"})).await;
    let undo = json!({"type": "remove", "on": false});
    scene.assert_column("ban", Some(undo)).await;
}

#[tokio::test]
async fn a_lapse() {
    let mut scene = Scene::new(1).await;
    scene.sign_on("alice", json!({"name": "alice"})).await;
    scene.people[0].next("disconnect").await;
    scene.assert_column("expired sign-on", None).await;
}

#[tokio::test]
async fn erasing() {
    let scene = Scene::new(14).await;
    scene
        .for_both(json!({"type": "erase", "confirm": true}))
        .await;
    scene.assert_column("erase", None).await;
}

#[tokio::test]
async fn a_new_secret_after_an_operator_has_left() {
    let mut scene = Scene::new(14).await;
    let former = scene.space.path(&format!("secret-{}", b's'));
    for options in [&["--former-secret-file", path_str(&former)][..], &[]] {
        scene.node.signal("-TERM");
        scene.node.wait();
        scene.node = start_node(&scene.space, b't', options);
    }
    scene.secret = b't';
    assert!(
        scene.works("the calendar link").await,
        "a subscription outlasts the rotation alone"
    );
    let data = scene.space.path("n1");
    let end = ["team", "sign-out-all", "--yes", "--data", path_str(&data)];
    let ended = scene.space.run("chat", &end);
    assert!(ended.err.contains("builds"), "{ended:?}");
    ended.assert_success();
    let olga = json!({"name": "olga", "password": PASSWORD});
    scene.olga = connect(scene.address(), olga).await;
    scene.assert_column("new secret", None).await;
}
