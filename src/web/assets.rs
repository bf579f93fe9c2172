//! The browser UI's files. `build.rs` compresses and embeds them.

mod accept_encoding;

use std::collections::HashMap;
use std::io::Read;
use std::sync::OnceLock;

use axum::body::Body;
use axum::http::{HeaderMap, HeaderValue, Response, StatusCode, Uri, header};
use axum::response::IntoResponse;
use bytes::Bytes;
use chat_protocol::requests::parse_team_name;
use flate2::Compression;
use flate2::read::GzEncoder;

use self::accept_encoding::{Coding, best_coding};

/// A file as `build.rs` lists it. The program contains one form of each file, to stay small.
#[derive(Debug)]
struct File {
    path: &'static str,
    /// `Brotli`, or `Plain` for a file that gains nothing from compression.
    coding: Coding,
    bytes: &'static [u8],
}

/// The files that `npm run build` creates.
const DIST_FILES: &[File] = include!(concat!(env!("OUT_DIR"), "/assets.rs"));

/// The folder of files whose names contain a hash of their content. Browsers may cache these files forever.
const HASHED_FOLDER: &str = "assets/";

/// The file that describes the web app as an installed app.
const MANIFEST: &str = "manifest.webmanifest";

/// The part of `index.html` into which the bridge writes the other bridges.
const BRIDGES: &str = r#"name="bridges" content=""#;

/// The files of the browser UI, by path.
#[derive(Debug)]
pub struct Assets(HashMap<&'static str, Asset>);

#[derive(Debug)]
struct Asset {
    file: &'static File,
    hash: String,
    /// The other forms of a compressed file. Each is made when a browser first asks for it.
    plain: OnceLock<Bytes>,
    gzip: OnceLock<Bytes>,
}

impl Assets {
    /// Indexes the embedded files by path, and computes their `ETag`s.
    pub fn load() -> Assets {
        Assets(DIST_FILES.iter().map(|f| (f.path, Asset::new(f))).collect())
    }

    /// Returns the file at `path`, if it exists. `/` means `index.html`.
    pub fn get(&self, path: &str, asked: &HeaderMap) -> Option<Response<Body>> {
        let path = match path.trim_start_matches('/') {
            "" => "index.html",
            path => path,
        };
        Some(self.0.get(path)?.respond(asked))
    }

    /// Returns `index.html` with this list of bridges, which must need no escaping.
    pub(super) fn index_with_bridges(&self, bridges: &str) -> Option<Response<Body>> {
        let html = self.0.get("index.html")?.bytes(Coding::Plain);
        let html = String::from_utf8_lossy(&html).replace(BRIDGES, &format!("{BRIDGES}{bridges}"));
        let headers = [
            (header::CONTENT_TYPE, content_type("index.html")),
            (header::CACHE_CONTROL, "no-cache"),
        ];
        Some((headers, html).into_response())
    }

    /// Answers `/manifest.webmanifest?name=Acme`, with which the web app gives the installed app its team's name.
    pub(super) fn named_manifest(&self, uri: &Uri) -> Option<Response<Body>> {
        if uri.path().trim_start_matches('/') != MANIFEST {
            return None;
        }
        let mut query = url::form_urlencoded::parse(uri.query()?.as_bytes());
        let (_, name) = query.find(|(key, _)| key == "name")?;
        let name = parse_team_name(&name)
            .ok()
            .filter(|name| !name.is_empty())?;
        let plain = self.0.get(MANIFEST)?.bytes(Coding::Plain);
        let mut manifest: serde_json::Value = serde_json::from_slice(&plain).ok()?;
        manifest["name"] = name.as_str().into();
        manifest["short_name"] = name.into();
        let headers = [
            (header::CONTENT_TYPE, content_type(MANIFEST)),
            (header::CACHE_CONTROL, "no-cache"),
        ];
        Some((headers, manifest.to_string()).into_response())
    }
}

impl Asset {
    fn new(file: &'static File) -> Asset {
        Asset {
            file,
            hash: blake3::hash(file.bytes).to_hex()[..16].to_owned(),
            plain: OnceLock::new(),
            gzip: OnceLock::new(),
        }
    }

    fn respond(&self, asked: &HeaderMap) -> Response<Body> {
        let compressed: &[Coding] = match self.file.coding {
            Coding::Plain => &[],
            Coding::Brotli | Coding::Gzip => &[Coding::Brotli, Coding::Gzip],
        };
        let coding = best_coding(asked, compressed);
        // Each encoding has its own `ETag`, because the bytes differ.
        let etag = header_value(&format!("\"{}{}\"", self.hash, coding.etag_suffix()));
        let cache = if self.file.path.starts_with(HASHED_FOLDER) {
            "public, max-age=31536000, immutable"
        } else {
            "no-cache"
        };
        let known = asked
            .get_all(header::IF_NONE_MATCH)
            .iter()
            .filter_map(|tags| tags.to_str().ok())
            .flat_map(|tags| tags.split(','))
            .map(|tag| tag.trim().trim_start_matches("W/").as_bytes())
            .any(|tag| tag == etag.as_bytes() || tag == b"*");
        let mut response = if known {
            StatusCode::NOT_MODIFIED.into_response()
        } else {
            Response::new(Body::from(self.bytes(coding)))
        };
        let headers = response.headers_mut();
        headers.insert(header::ETAG, etag);
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(cache));
        headers.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
        if !known {
            let kind = HeaderValue::from_static(content_type(self.file.path));
            headers.insert(header::CONTENT_TYPE, kind);
            if let Some(name) = coding.name() {
                headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(name));
            }
        }
        response
    }

    fn bytes(&self, coding: Coding) -> Bytes {
        let embedded = self.file.bytes;
        let plain = || read_all(brotli_decompressor::Decompressor::new(embedded, 0));
        let gzip = || read_all(GzEncoder::new(&plain()[..], Compression::best()));
        match coding {
            _ if coding == self.file.coding => Bytes::from_static(embedded),
            Coding::Gzip => self.gzip.get_or_init(gzip).clone(),
            Coding::Plain | Coding::Brotli => self.plain.get_or_init(plain).clone(),
        }
    }
}

pub fn is_index(path: &str) -> bool {
    matches!(path, "/" | "/index.html")
}

fn read_all(mut reader: impl Read) -> Bytes {
    let mut bytes = Vec::new();
    let read = reader.read_to_end(&mut bytes);
    read.expect("`build.rs` embeds whole files");
    bytes.into()
}

/// The type of a file whose ending `content_type` does not know.
const UNKNOWN_TYPE: &str = "application/octet-stream";

fn content_type(path: &str) -> &'static str {
    match path.rsplit('.').next() {
        Some("css") => "text/css; charset=utf-8",
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("png") => "image/png",
        Some("svg") => "image/svg+xml",
        Some("webmanifest") => "application/manifest+json",
        Some(_) | None => UNKNOWN_TYPE,
    }
}

fn header_value(text: &str) -> HeaderValue {
    HeaderValue::from_str(text).unwrap_or(HeaderValue::from_static("application/octet-stream"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(name: header::HeaderName, text: &str) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(name, text.parse().unwrap());
        headers
    }

    #[test]
    fn every_file_of_the_web_app_has_a_known_type() {
        for file in DIST_FILES {
            assert_ne!(content_type(file.path), UNKNOWN_TYPE, "{}", file.path);
        }
    }

    #[test]
    fn the_index_is_revalidated_and_hashed_assets_are_cached_forever() {
        let assets = Assets::load();
        let response = assets.get("/", &HeaderMap::new()).unwrap();
        assert_eq!(response.headers()[header::CACHE_CONTROL], "no-cache");
        assert_eq!(
            response.headers()[header::CONTENT_TYPE],
            "text/html; charset=utf-8"
        );
        let hashed = assets.0.keys().find(|path| path.ends_with(".css")).unwrap();
        let style = assets.get(hashed, &HeaderMap::new()).unwrap();
        let cache = style.headers()[header::CACHE_CONTROL].to_str().unwrap();
        assert!(cache.contains("immutable"), "{cache}");
        assert!(assets.get("/nothing", &HeaderMap::new()).is_none());
        assert!(assets.get("/../Cargo.toml", &HeaderMap::new()).is_none());
    }

    #[test]
    fn a_file_is_sent_compressed_unless_the_browser_already_has_it() {
        let assets = Assets::load();
        // Takes the largest file, because compression does not shrink files of a few hundred bytes.
        let asset = assets.0.values().max_by_key(|asset| asset.file.bytes.len());
        let asset = asset.unwrap();
        let mut tags = Vec::new();
        for (accepted, coding) in [
            ("gzip, deflate, br, zstd", Some("br")),
            ("br;q=0.2, gzip;q=0.8", Some("gzip")),
            ("gzip;q=0, br;q=0", None),
        ] {
            let asked_so = asked(header::ACCEPT_ENCODING, accepted);
            let answer = asset.respond(&asked_so);
            let given = answer.headers().get(header::CONTENT_ENCODING);
            let given = given.map(|coding| coding.to_str().unwrap());
            assert_eq!(given, coding, "{accepted}");
            assert_eq!(answer.headers()[header::VARY], "accept-encoding");
            let tag = answer.headers()[header::ETAG].to_str().unwrap().to_owned();
            let mut again = asked_so;
            let tags_held = format!("\"x\", W/{tag}").parse().unwrap();
            again.insert(header::IF_NONE_MATCH, tags_held);
            let again = asset.respond(&again);
            assert_eq!(again.status(), StatusCode::NOT_MODIFIED);
            assert_eq!(again.headers()[header::VARY], "accept-encoding");
            tags.push(tag);
        }
        tags.dedup();
        assert_eq!(tags.len(), 3, "a tag for each coding: {tags:?}");
        // The browser has cached the gzip form and requests the Brotli form, so it needs the whole file.
        let mut other = asked(header::ACCEPT_ENCODING, "br");
        other.insert(header::IF_NONE_MATCH, tags[1].parse().unwrap());
        assert_eq!(asset.respond(&other).status(), StatusCode::OK);
    }

    #[test]
    fn each_form_of_a_file_decompresses_to_the_original() {
        for (path, asset) in Assets::load().0 {
            let dist = concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/dist");
            let original = std::fs::read(format!("{dist}/{path}")).unwrap();
            assert!(asset.bytes(Coding::Plain) == original, "{path}");
            if asset.file.coding == Coding::Brotli {
                let gzip = asset.bytes(Coding::Gzip);
                assert!(
                    read_all(flate2::read::GzDecoder::new(&gzip[..])) == original,
                    "{path}"
                );
            }
        }
    }
}
