//! Files in the terminal client, on a pseudo-terminal. tests/e2e/terminal-files.test.mjs has the stories in tmux.

use std::io::Cursor;
use std::os::unix::fs::PermissionsExt;

use image::{DynamicImage, ImageFormat, Rgb, RgbImage};

use super::{Chat, content, image, start_chat};
use crate::support::programs::path_str;
use crate::support::terminal::{HomeDir, Terminal};

const SELECT: &str = "\x1bm";
const ATTACH: &str = "\x16";
const RED: vt100::Color = vt100::Color::Idx(196);

fn open(home: &HomeDir, name: &str, server: &str, variables: &[(&str, &str)]) -> Terminal {
    let arguments = ["--name", name, "--node", server, "--room", "ops"].map(str::to_owned);
    let mut terminal = Terminal::run(home, &arguments, (80, 30), variables);
    terminal.wait_for_text("connected to");
    terminal
}

fn has_printed(terminal: &Terminal, bytes: &str) -> bool {
    String::from_utf8_lossy(&terminal.raw).contains(bytes)
}

#[test]
fn files_go_in_through_a_node_and_come_out_through_a_bridge() {
    let chat = start_chat(&[]);
    let home = HomeDir::new();
    let report = content(300_000);
    let shot = image(ImageFormat::Png, 64, 32);
    let path = chat.write("Größe (2) [final].pdf", &report);
    let script = format!("#!/bin/sh\nexec /bin/cat '{}'\n", chat.write("shot", &shot));
    let xclip = chat.write("xclip", script.as_bytes());
    std::fs::set_permissions(xclip, PermissionsExt::from_mode(0o755)).unwrap();
    let folder = chat.space.path("");
    let desktop = [("DISPLAY", ":none"), ("PATH", path_str(&folder))];
    let mut ann = open(&home, "ann", &chat.node.address(), &desktop);
    ann.say(&format!("/file {}\t", &path[..path.find(" (2)").unwrap()]));
    ann.press(ATTACH);
    let log = "a line of a log\n".repeat(400);
    ann.press(&format!("\x1b[200~{log}\x1b[201~{ATTACH}"));
    ann.say("for tomorrow");
    ann.wait_for_text("for tomorrow ✓");
    ann.say("/quit");
    ann.wait_exit();
    let copies = home.path().join("state/chat/attachments/ann copies");
    assert_eq!(std::fs::read_dir(copies).unwrap().count(), 0);

    let mut bob = open(&home, "bob", &chat.url(), &[]);
    for text in [
        "Größe (2) [final].pdf · 293.0 KiB",
        "┆ a line of a log",
        "▄",
    ] {
        bob.wait_for_text(text);
    }
    bob.press(&format!("{SELECT}s"));
    bob.wait_for_text("Downloads/paste.txt");
    let saved = |name: &str| std::fs::read(home.path().join("Downloads").join(name)).unwrap();
    assert_eq!(saved("Größe (2) [final].pdf"), report);
    assert_eq!(saved("paste.txt"), log.as_bytes());
}

#[test]
fn the_desktop_gets_addresses_and_a_pdf_but_no_script_under_any_name() {
    let chat = start_chat(&[]);
    let home = HomeDir::new();
    let opener = chat.write("xdg-open", b"#!/bin/sh\necho \"$@\" >> \"$HOME/opened\"\n");
    std::fs::set_permissions(opener, PermissionsExt::from_mode(0o755)).unwrap();
    let folder = chat.space.path("");
    let desktop = [("DISPLAY", ":none"), ("PATH", path_str(&folder))];
    let mut ann = open(&home, "ann", &chat.node.address(), &desktop);
    let address = format!("https://a.test/{}?$(id)", "long/".repeat(20));
    ann.say(&format!("{address} graph"));
    ann.wait_for_text("graph ✓");
    ann.wait_for_output(&format!(";{address}\x1b\\"));
    ann.press(&format!("{SELECT}O"));
    ann.wait_for_text("opened a.test");
    for (name, content, shown) in [
        ("plan.pdf", "%PDF-1.7\n", "saved and opened"),
        ("script.pdf", "#!/bin/sh\n", "fit its name"),
        ("run.desktop", "[Desktop Entry]\nExec=id\n", "\nExec=id"),
    ] {
        ann.say(&format!("/file {}", chat.write(name, content.as_bytes())));
        ann.say(&format!("see {name}"));
        ann.wait_for_text(&format!("see {name} ✓"));
        ann.press(&format!("{SELECT}O"));
        ann.wait_for_text(shown);
    }
    let pdf = home.path().join("Downloads/plan.pdf");
    let opened = std::fs::read_to_string(home.path().join("opened")).unwrap();
    assert_eq!(opened, format!("{address}\n{}\n", pdf.display()));
}

#[test]
fn a_message_whose_file_was_not_uploaded_is_sent_after_the_next_start() {
    let chat = start_chat(&[]);
    let home = HomeDir::new();
    let mut ann = open(&home, "ann", &chat.node.address(), &[]);
    ann.say("hello");
    ann.wait_for_text("hello ✓");
    let Chat { space, node, .. } = chat;
    node.kill();
    std::fs::write(space.path("notes.txt"), "the first line").unwrap();
    ann.say(&format!("/file {}", path_str(&space.path("notes.txt"))));
    ann.say("later");
    ann.wait_for_text("later … sending");
    drop(ann);
    let node = space.node("n1", &[]);
    open(&home, "ann", &node.address(), &[]).wait_for_text("┆ the first line");
}

/// Returns a JPEG whose top left quarter is red once it is turned as its orientation says.
fn photo(orientation: u8) -> Vec<u8> {
    let colour = |x, y| Rgb([255 * u8::from(x < 32 && y < 16), 0, 0]);
    let mut image = DynamicImage::from(RgbImage::from_fn(64, 32, colour));
    let opposite = [1, 2, 3, 4, 5, 8, 7, 6][usize::from(orientation) - 1];
    image.apply_orientation(image::metadata::Orientation::from_exif(opposite).unwrap());
    let mut plain = Cursor::new(Vec::new());
    image.write_to(&mut plain, ImageFormat::Jpeg).unwrap();
    let head = b"\xff\xd8\xff\xe1\0\x22Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0";
    [&head[..], &[orientation], &[0; 6], &plain.get_ref()[2..]].concat()
}

#[test]
fn photos_of_all_orientations_are_upright() {
    let chat = start_chat(&[]);
    let home = HomeDir::new();
    let mut bob = open(&home, "bob", &chat.node.address(), &[]);
    for orientation in 1..=8 {
        let name = format!("{orientation}.jpg");
        chat.post(&name, &photo(orientation));
        bob.wait_for_cells(&format!("{name} upright"), |screen| {
            // The image has 48 by 12 cells, behind 23 columns and above three rows.
            let corners = [(17, 30), (17, 65), (24, 30), (24, 65)];
            let are_red = corners.map(|(y, x)| screen.cell(y, x).unwrap().bgcolor() == RED);
            screen.contents().contains(&name) && are_red == [true, false, false, false]
        });
    }
}

#[test]
fn each_kind_of_terminal_gets_its_own_encoding_and_no_byte_of_a_file() {
    let chat = start_chat(&[]);
    let home = HomeDir::new();
    let hostile = "\x1b]52;c;aGk=\x07\x1b[31;41mred\u{9b}6n";
    chat.post("notes.txt", hostile.as_bytes());
    let gif = [&image(ImageFormat::Gif, 900, 40), hostile.as_bytes()].concat();
    chat.post("wide.gif", &gif);
    for (name, variable, in_timeline, in_viewer) in [
        ("ann", ("TERM", "xterm-kitty"), "\u{10eeee}", "c=80,r=2,"),
        ("bob", ("TERM", "foot"), "▄", "\x1bP"),
        ("cy", ("CHAT_TUI_IMAGES", "iterm2"), "▄", "\x1b]1337;File="),
    ] {
        let mut terminal = open(&home, name, &chat.node.address(), &[variable]);
        terminal.wait_for_text("red");
        terminal.wait_for_output(in_timeline);
        assert!(!has_printed(&terminal, in_viewer), "{name}");
        terminal.press(&format!("{SELECT}v"));
        terminal.wait_for_output(in_viewer);
        terminal.press("qback");
        terminal.wait_for_text("> back");
        for bytes in ["\x1b]52", "\x1b[31;41m", "\u{9b}", "\x1b[c", "\x1b[16t"] {
            assert!(!has_printed(&terminal, bytes), "{name}: {bytes:?}");
        }
    }
}
