//! Types, headers, ranges and previews.

use image::ImageFormat;

use super::{address_in, at_node, content, curl, image, start_chat, stored_in};

#[test]
fn html_and_svg_are_text_whatever_their_name() {
    let chat = start_chat(&[]);
    let url = chat.post("a.png", b"<svg onload='alert(1)'></svg>");
    let served = curl(&[&url.replace("a.png", "renamed.html")]);
    for (name, value) in [
        ("content-type", "text/plain; charset=utf-8"),
        ("content-disposition", "inline; filename*=UTF-8''a.png"),
        ("x-content-type-options", "nosniff"),
        ("cross-origin-resource-policy", "same-origin"),
        ("cache-control", "private, max-age=3600"),
    ] {
        assert_eq!(served.header(name), Some(value));
    }
    let policy = served.header("content-security-policy").unwrap();
    assert!(
        policy.contains("sandbox") && !policy.contains("script"),
        "{policy}"
    );
    let saved = curl(&[&format!("{url}?download")]);
    assert!(
        saved
            .header("content-disposition")
            .unwrap()
            .starts_with("attachment")
    );
}

#[test]
fn a_player_gets_the_range_that_it_asks_for() {
    let chat = start_chat(&[]);
    let video = [&b"\0\0\0\x18ftypisom"[..], &content(599_988)].concat();
    let url = chat.post("film", &video);
    let head = curl(&["-I", &url]);
    assert_eq!(head.header("content-type"), Some("video/mp4"));
    assert_eq!(head.header("content-length"), Some("600000"));
    let etag = head.header("etag").unwrap();
    let part = curl(&["-r", "7-300006", "-H", &format!("If-Range: {etag}"), &url]);
    assert_eq!(part.header("content-range"), Some("bytes 7-300006/600000"));
    assert!(part.status == 206 && part.body == video[7..300_007]);
    assert_eq!(curl(&["-r", "600000-", &url]).status, 416);
    assert_eq!(
        curl(&["-r", "0-1", "-H", "If-Range: \"other\"", &url]).status,
        200
    );
    assert_eq!(
        curl(&["-H", &format!("If-None-Match: {etag}"), &url]).status,
        304
    );
}

#[test]
fn a_photo_has_its_size_in_the_link_a_preview_and_no_metadata_unless_it_is_the_original() {
    let chat = start_chat(&[]);
    let plain = image(ImageFormat::Jpeg, 1000, 50);
    let photo = [&plain[..2], b"\xff\xe1\0\x08Berlin", &plain[2..]].concat();
    let url = chat.post("a.jpg", &photo);
    assert!(url.ends_with("-1000x50/a.jpg"), "{url}");
    assert!(curl(&[&url]).body == plain);
    let preview = curl(&[&format!("{url}?preview")]);
    assert_eq!(preview.header("content-type"), Some("image/jpeg"));
    assert_eq!(image::load_from_memory(&preview.body).unwrap().width(), 800);

    let target = "a.jpg?room=ops&send=true&name=cron&original=true";
    let original = address_in(&chat.put(target, &photo, &[]).frames()[1]["file"]["link"]);
    assert!(curl(&[&original]).body == photo);
}

#[test]
fn a_cut_off_image_is_a_plain_attachment() {
    let chat = start_chat(&[]);
    let whole = image(ImageFormat::Jpeg, 200, 200);
    let url = chat.post("a.jpg", &whole[..whole.len() / 2]);
    let served = curl(&[&url]);
    assert_eq!(
        served.header("content-type"),
        Some("application/octet-stream")
    );
    assert_eq!(curl(&[&format!("{url}?preview")]).status, 404);
}

#[test]
fn an_image_that_cannot_be_decoded_is_tried_once() {
    let chat = start_chat(&[]);
    let mut damaged = image(ImageFormat::Png, 200, 200);
    damaged[41..100].fill(0xff);
    let url = chat.post("a.png", &damaged);
    assert_eq!(curl(&[&format!("{url}?preview")]).status, 404);
    let mark = stored_in(&chat.data())[0].with_extension("preview");
    assert_eq!(std::fs::read(mark).unwrap(), b"");
    assert!(curl(&[&url]).body == damaged);
}

#[tokio::test]
async fn a_nearly_full_disk_serves_an_image_and_makes_its_preview_later() {
    let chat = start_chat(&[]);
    let url = chat.post("a.png", &image(ImageFormat::Png, 20, 20));
    let path = url.replace(&chat.url(), "");
    let mut node = chat.node;
    for (keep_free, status) in [("10000TiB", 503), ("0", 200)] {
        node.kill();
        node = chat.space.node("n1", &["--keep-free", keep_free]);
        let address = node.address().parse().unwrap();
        assert_eq!(at_node::get(address, &path).await.status, 200);
        let preview = at_node::get(address, &format!("{path}?preview")).await;
        assert_eq!(preview.status, status);
    }
}
