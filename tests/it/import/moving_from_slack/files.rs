//! Files come from the export, or from a server on loopback.

use std::sync::{Arc, Mutex};

use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::*;
use crate::files::stored_in;
use crate::import::command::{assert_contains, run_of};
use crate::support::cluster::wait_until;

/// Serves files until the test ends. Returns its address, and the heads of the requests.
async fn serve() -> (String, Arc<Mutex<Vec<String>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let heads = Arc::<Mutex<Vec<String>>>::default();
    let seen = Arc::clone(&heads);
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let mut stream = BufReader::new(stream);
            let mut head = String::new();
            while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head).await.unwrap() > 0 {}
            // The operator allows only the address of this listener, and not its neighbour on loopback.
            let away = format!(
                "302 Found\r\nLocation: http://127.0.0.2:{}/whole\r\n\r\n",
                address.port()
            );
            let answer = match head.split([' ', '?']).nth(1).unwrap() {
                "/moved" => "302 Found\r\nLocation: /whole?t=xoxe-2\r\nContent-Length: 0\r\n\r\n",
                "/whole" => "200 OK\r\nContent-Length: 5\r\n\r\nwhole",
                "/breaks" if head.contains("bytes=4-") => {
                    "206 Partial Content\r\nContent-Range: bytes 4-7/8\r\nContent-Length: 4\r\n\r\nrest"
                }
                "/breaks" => "200 OK\r\nContent-Length: 8\r\n\r\nhalf",
                "/page" => "200 OK\r\nContent-Type: text/html\r\nContent-Length: 7\r\n\r\nsign in",
                "/away" => &away,
                _ => "404 Not Found\r\nContent-Length: 0\r\n\r\n",
            };
            seen.lock().unwrap().push(head.to_lowercase());
            let answer = format!(
                "HTTP/1.1 {}",
                answer.replacen("\r\n", "\r\nConnection: close\r\n", 1)
            );
            let _ = stream.write_all(answer.as_bytes()).await;
        }
    });
    (format!("http://{address}"), heads)
}

fn export(server: &str, names: &[&str]) -> Export {
    let post = |name: &&str| {
        let file = json!({"id": format!("F{name}"), "name": format!("{name}.txt"), "url_private_download": format!("{server}/{name}?t=xoxe-1")});
        json!({"user": "A", "text": "see", "files": [file]})
    };
    Export::new().with(
        "channels",
        json!({"id": "C1", "name": "ops"}),
        names.iter().map(post).collect(),
    )
}

fn stored(chat: &Move) -> Vec<String> {
    let files = stored_in(data(&chat.node)).into_iter();
    let mut contents = Vec::from_iter(files.filter_map(|path| fs::read_to_string(path).ok()));
    contents.sort();
    contents
}

#[tokio::test]
async fn downloads_resume_get_no_token_and_complete_the_messages_of_an_earlier_run() {
    let chat = Move::start().await;
    let (server, heads) = serve().await;
    let export = export(&server, &["moved", "breaks", "gone"]);
    assert_contains(
        &chat.import(&export, &[]).await,
        &["--download DIR fetches them): 3"],
    );
    let folder = chat.space.path("downloads");
    let token = chat.space.path("token");
    fs::write(&token, "xoxb-3\n").unwrap();
    let options = [
        "--download",
        path_str(&folder),
        "--allow",
        "127.0.0.1",
        "--slack-token-file",
        path_str(&token),
    ];
    assert_contains(
        &chat
            .import(&export, &[&options[..], &["--dry-run"]].concat())
            .await,
        &["Will be downloaded: 3 files"],
    );
    assert!(heads.lock().unwrap().is_empty());

    let summary = chat.import(&export, &options).await;
    assert_contains(
        &summary,
        &[
            "get their files: 2",
            "no longer has (their names come): 1 (gone.txt)",
        ],
    );
    assert_eq!(stored(&chat), ["halfrest", "whole"]);
    let said = said(&mut chat.node.user("kim").await, "ops").await;
    assert!(
        said[0].starts_with("see\n[moved.txt](") && said[2] == "see\nfile: `gone.txt`",
        "{said:?}"
    );
    let asked = std::mem::take(&mut *heads.lock().unwrap()).concat();
    assert!(![asked, said.concat(), summary].concat().contains("xox"));

    chat.import(&export, &options).await;
    chat.import(&export, &[]).await;
    assert_eq!(
        heads.lock().unwrap().len(),
        1,
        "only the missing file is asked for again"
    );
    assert_eq!(stored(&chat), ["halfrest", "whole"]);
}

#[tokio::test]
async fn an_address_that_is_not_allowed_and_a_sign_in_page_bring_no_file() {
    let chat = Move::start().await;
    let (server, heads) = serve().await;
    let export = export(&server, &["away", "page"]).write(&chat.space);
    let folder = chat.space.path("downloads");
    let import = [
        "import",
        "slack",
        path_str(&export),
        "--download",
        path_str(&folder),
    ];
    let refused = chat.try_run(&import).await;
    assert_contains(
        &format!("{refused:?}"),
        &["code: Some(1)", "add --allow 127.0.0.1", "messages: 2 new"],
    );
    assert!(heads.lock().unwrap().is_empty());

    let refused = chat
        .try_run(&[&import[..], &["--allow", "127.0.0.1"]].concat())
        .await;
    assert_contains(
        &format!("{refused:?}"),
        &[
            "away.txt: 127.0.0.2 is private",
            "page.txt: the server sends a page",
        ],
    );
    assert_eq!(stored(&chat), [""; 0]);
}

#[tokio::test]
async fn the_files_of_an_export_come_again_after_an_undo() {
    let chat = Move::start().await;
    let mut export = export("", &["plan"]);
    export.0["__uploads/Fplan/plan.txt"] = json!("the plan");
    let trial = chat.import(&export, &[]).await;
    chat.run(&["import", "undo", run_of(&trial), "--yes"]).await;
    assert_contains(&chat.import(&export, &[]).await, &["stored: 1 file"]);
    let message = open(&mut chat.node.user("kim").await, "ops").await["messages"][0].clone();
    let folder = format!("files/{}/", message["id"].as_str().unwrap());
    assert_contains(message["text"].as_str().unwrap(), &[&folder]);
}

/// The paths are those of slackdump's two types of export, and of its older versions. It replaces the characters of a name
/// that Windows forbids.
#[tokio::test]
async fn files_come_from_each_of_slackdumps_layouts_under_their_own_names() {
    let files = [
        ("F01", "a: plan?.txt", "__uploads/F01/a_ plan_.txt"),
        ("F02", "users.json", "__uploads/F02/users.json"),
        ("F03", "all-logs.zip", "ops/attachments/F03-all-logs.zip"),
        (
            "F04",
            "2023-11-14.json",
            "ops/attachments/F04-2023-11-14.json",
        ),
        ("F05", "Grüße.txt", "attachments/F05-Grüße.txt"),
    ];
    let shared =
        |(id, name, path)| json!({"id": id, "name": name, "mode": "hosted", "url_private": path});
    let hidden = json!({"id": "F06", "mode": "hidden_by_limit"});
    let posts = json!([
        {"user": "A", "text": "all", "files": files.map(shared)},
        {"user": "B", "text": "again", "files": [shared(files[0]), hidden]},
    ]);
    let mut export = Export::new().with("channels", json!({"id": "C1", "name": "ops"}), posts);
    for (id, _, path) in files {
        export.0[path] = json!(id);
    }
    export.0["__avatars/A/face.png"] = json!("a picture");

    let chat = Move::start().await;
    let path = chat.space.path("slackdump.zip");
    let mut zip = zip::ZipWriter::new(fs::File::create(&path).unwrap());
    for (name, content) in export.0.as_object().unwrap() {
        let options = zip::write::SimpleFileOptions::default();
        zip.start_file(name, options).unwrap();
        let text = content.as_str().map_or(content.to_string(), str::to_owned);
        std::io::Write::write_all(&mut zip, text.as_bytes()).unwrap();
    }
    zip.finish().unwrap();
    let summary = chat.run(&["import", "slack", path_str(&path)]).await;
    assert_contains(&summary, &["attached files (their names come): 1"]);
    assert!(!summary.contains("no part of an export"), "{summary}");
    assert_eq!(stored(&chat), ["F01", "F01", "F02", "F03", "F04", "F05"]);
    let said = said(&mut chat.node.user("kim").await, "ops").await;
    assert_contains(&said[0], &files.map(|(_, name, _)| name));
}

#[tokio::test]
async fn a_video_loses_its_location_once_and_one_with_a_gps_track_is_kept_and_named() {
    let export = |clip: &str| {
        let files = json!([{"id": "F1", "name": "clip.mov"}, {"id": "F2", "name": "drone.mov"}]);
        let messages = json!([{"user": "A", "text": "see", "files": files}]);
        let mut export =
            Export::new().with("channels", json!({"id": "C1", "name": "ops"}), messages);
        let video = |metadata: &str| format!("\0\0\0\x0cftypqt  \0\0\0\0moov\0\0\0\0{metadata}");
        export.0["__uploads/F1/clip.mov"] = video(clip).into();
        export.0["__uploads/F2/drone.mov"] = video("stsdgpmd\0").into();
        export
    };
    let chat = Move::start().await;
    // The location stays in an unknown box, as any location did up to version 0.7.0.
    chat.import(&export("what+48.8584+002.2945/"), &[]).await;
    assert!(stored(&chat).concat().contains("48.8584"));

    let export = export("loci+48.8584+002.2945/");
    let summary = chat.import(&export, &[]).await;
    assert_contains(
        &summary,
        &[
            "messages: 0 new",
            "stored: 1 file",
            "cannot remove that: drone.mov\n",
        ],
    );
    wait_until("the earlier copy is gone", async || {
        !stored(&chat).concat().contains("48.8584")
    })
    .await;
    assert_contains(&chat.import(&export, &[]).await, &["stored: 0 files"]);
    assert_eq!(stored(&chat).len(), 2);
    let said = said(&mut chat.node.user("kim").await, "ops").await;
    assert_eq!((said.len(), said[0].matches("/files/").count()), (1, 2));
}
